"""Gives the clients of the SDK of version 3 their settings, by running those lines of the recipe in docs/connect.md."""
import ast
import pathlib
import re
import types

MANUAL = pathlib.Path(__file__).resolve().parents[3] / "docs" / "connect.md"


def recipe_config():
    """Runs the recipe's imports, and the statements that create or change its variable `config`."""
    module = ast.parse(re.search(r"^## Python\n.*?^```python\n(.*?)^```", MANUAL.read_text(encoding="utf-8"), re.M | re.S)[1])
    main = next(node for node in module.body if getattr(node, "name", "") == "main")
    imports = [node for node in module.body if isinstance(node, ast.ImportFrom)]
    settings = [node for node in main.body if re.match(r"config\b", ast.unparse(node))]
    scope = {"os": types.SimpleNamespace(environ={"NACOS_PASSWORD": "replaced by the test"})}
    exec(compile(ast.Module(imports + settings, []), str(MANUAL), "exec"), scope)
    return scope["config"]


def settings(servers, folder, *, namespace="", user=None, password=None, log_level="ERROR", timeout_ms=None, app="", labels=None):
    """Returns the recipe's settings with all that a test may choose. `app` and `labels` identify the client to the server."""
    config = recipe_config()
    config.server_list = servers.split(",")
    config.namespace_id, config.username, config.password = namespace, user, password
    config.cache_dir, config.log_dir, config.log_level = folder, folder, log_level
    config.app_name, config.app_conn_labels = app, labels
    if timeout_ms:
        config.timeout_ms = config.grpc_config.grpc_timeout = timeout_ms
    return config
