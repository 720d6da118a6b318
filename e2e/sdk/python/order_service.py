"""The application of the rollout checks; see go/order_service.go. The arguments are grpc|http SERVERS IP PORT DIR."""
import asyncio
import multiprocessing
import os
import socket
import sys

import recipe

PROTOCOL, SERVERS, IP, PORT, DIR = sys.argv[1:]
SERVICE, DATA_ID, GROUP = "order-service", "order-service.yml", "DEFAULT_GROUP"


def halt():
    for child in multiprocessing.active_children():
        child.kill()
    os._exit(1)


def use(content):
    """Returns whether the instance is healthy with this content."""
    print("uses", content.replace("\n", " "), flush=True)
    if "maximum-pool-size: 0" in content:
        halt()
    return "connection-timeout: 0" not in content


async def run_grpc():
    from v2.nacos import ConfigParam, NacosConfigService, NacosNamingService, RegisterInstanceParam
    from v2.nacos.utils.net_util import NetUtils

    NetUtils.get_local_ip = lambda: IP  # the SDK has no setting for it, and otherwise takes the address of an interface
    config = recipe.settings(SERVERS, DIR, timeout_ms=10_000, app=SERVICE)
    configs, services = await NacosConfigService.create_config_service(config), await NacosNamingService.create_naming_service(config)

    async def changed(_tenant, _group, _data_id, content):
        await services.register_instance(RegisterInstanceParam(service_name=SERVICE, group_name=GROUP, ip=IP, port=int(PORT), healthy=use(content)))

    await changed("", GROUP, DATA_ID, await configs.get_config(ConfigParam(data_id=DATA_ID, group=GROUP)))
    await configs.add_listener(DATA_ID, GROUP, changed)
    await asyncio.to_thread(sys.stdin.read)


def run_http():
    import nacos

    socket.create_connection = lambda address, timeout, _source, connect=socket.create_connection: connect(address, timeout, (IP, 0))
    client = nacos.NacosClient(SERVERS, logDir=DIR, log_level="ERROR")
    # With no_snapshot, the SDK stops polling for good if a node dies during a read.
    client.set_options(snapshot_base=DIR, failover_base=os.path.join(DIR, "failover"), default_timeout=10)

    def changed(content):
        if use(content):
            client.add_naming_instance(SERVICE, IP, int(PORT), "DEFAULT", heartbeat_interval=5)
        else:  # heartbeats would make it healthy, and only a removal ends them
            client.remove_naming_instance(SERVICE, IP, int(PORT), "DEFAULT")
            client.add_naming_instance(SERVICE, IP, int(PORT), "DEFAULT", healthy=False)

    content = client.get_config(DATA_ID, GROUP)
    changed(content)
    client.add_config_watcher(DATA_ID, GROUP, lambda change: changed(change["content"]), content)
    sys.stdin.read()


if __name__ == "__main__":
    try:
        with socket.create_server((IP, int(PORT))):
            asyncio.run(run_grpc()) if PROTOCOL == "grpc" else run_http()
    except Exception as e:
        print(repr(e), flush=True)
    halt()
