"""The application of the outage checks; see go/outage_app.go. The arguments are grpc|http SERVERS IP DIR."""
import asyncio
import contextlib
import multiprocessing
import os
import sys
import traceback

import recipe

PROTOCOL, SERVERS, IP, DIR = sys.argv[1:]
GROUP, SERVICE = "torture", "shop"
READ, WATCHED = ("constant", "optional"), ("changing", "newer")


def report(subject, value):
    # One write, so that the lines of two threads don't mix.
    os.write(1, f"{subject}={'' if value is None else value}\n".encode())


@contextlib.contextmanager
def reporting(subject):
    """Yields a function that reports a result. An exception is reported instead."""
    try:
        yield lambda value: report(subject, value)
    except Exception as e:
        report(subject, f"error: {e!r}")


async def run_grpc():
    from v2.nacos import ConfigParam, ListInstanceParam, NacosConfigService, NacosNamingService, RegisterInstanceParam
    from v2.nacos.utils.net_util import NetUtils

    NetUtils.get_local_ip = lambda: IP  # the SDK has no setting for it
    config = recipe.settings(SERVERS, DIR, log_level="INFO")
    configs = await NacosConfigService.create_config_service(config)

    async def read():
        for file in READ:
            with reporting("read " + file) as result:
                result(await configs.get_config(ConfigParam(data_id=file, group=GROUP)))

    async def changed(_tenant, _group, file, content):
        report("holds " + file, content)

    await read()
    for file in WATCHED:
        await configs.add_listener(file, GROUP, changed)
    services = await NacosNamingService.create_naming_service(config)
    with reporting("instances") as result:
        result(len(await services.list_instances(ListInstanceParam(service_name=SERVICE, healthy_only=True))))
    with reporting("registered") as result:
        result(str(await services.register_instance(RegisterInstanceParam(service_name=SERVICE, ip=IP, port=80))).lower())
    report("started", "true")
    while await asyncio.to_thread(sys.stdin.readline):
        await read()


def run_http():
    import nacos

    client = nacos.NacosClient(SERVERS, logDir=DIR, log_level="INFO")
    client.set_options(snapshot_base=DIR, failover_base=os.path.join(DIR, "failover"))

    def read():
        for file in READ:
            with reporting("read " + file) as result:
                result(client.get_config(file, GROUP))

    read()
    for file in WATCHED:
        client.add_config_watcher(file, GROUP, lambda change: report("holds " + change["data_id"], change["content"]))
    with reporting("instances") as result:
        result(len(client.list_naming_instance(SERVICE, healthy_only=True)["hosts"]))
    with reporting("registered") as result:
        result(str(client.add_naming_instance(SERVICE, IP, 80, "DEFAULT", heartbeat_interval=5)).lower())
    report("started", "true")
    while sys.stdin.readline():
        read()


if __name__ == "__main__":
    try:
        asyncio.run(run_grpc()) if PROTOCOL == "grpc" else run_http()
    except Exception:
        traceback.print_exc()
    for child in multiprocessing.active_children():
        child.kill()
    os._exit(0)
