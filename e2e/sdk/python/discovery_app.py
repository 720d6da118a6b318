"""A provider and consumer of the outage checks; see go/discovery_app.go. The arguments are grpc|http SERVERS IP DIR PROVIDED CONSUMED LISTEN."""
import asyncio
import os
import sys
import traceback

import recipe

PROTOCOL, SERVERS, IP, DIR = sys.argv[1:5]
PROVIDED, CONSUMED = sys.argv[5].split(","), sys.argv[6].split(",")
LISTEN, PORT = sys.argv[7], 8080


def report(subject, value):
    print(f"{subject}={value}", flush=True)


async def start_grpc():
    from v2.nacos import NacosNamingService, RegisterInstanceParam, SubscribeServiceParam
    from v2.nacos.utils.net_util import NetUtils

    NetUtils.get_local_ip = lambda: IP  # the SDK has no setting for it
    config = recipe.settings(SERVERS, DIR, log_level="INFO")
    client = await NacosNamingService.create_naming_service(config)
    for service in PROVIDED:
        if not await client.register_instance(RegisterInstanceParam(service_name=service, ip=IP, port=PORT)):
            raise RuntimeError(f"registration in {service} failed")
    for service in CONSUMED:
        async def changed(instances, service=service):
            report("list " + service, ",".join(f"{i.ip}:{i.port}" for i in instances if i.healthy))

        await client.subscribe(SubscribeServiceParam(service_name=service, subscribe_callback=changed))
    return client


async def poll(client, service):
    """This SDK gets no pushes, so the application asks every second, and keeps its list if that fails."""
    while True:
        try:
            answer = await asyncio.to_thread(client.list_naming_instance, service)
            report("list " + service, ",".join(f"{i['ip']}:{i['port']}" for i in answer["hosts"] if i["healthy"]))
        except Exception as e:
            print(f"query of {service} failed: {e!r}", file=sys.stderr)
        await asyncio.sleep(1)


async def start_http():
    import nacos

    client = nacos.NacosClient(SERVERS, logDir=DIR, log_level="INFO")
    for service in PROVIDED:
        if not client.add_naming_instance(service, IP, PORT, "DEFAULT", heartbeat_interval=5):
            raise RuntimeError(f"registration in {service} failed")
    return [asyncio.create_task(poll(client, service)) for service in CONSUMED]


async def run():
    listener = await asyncio.start_server(lambda _reader, writer: writer.close(), LISTEN, PORT)
    _running = await (start_grpc() if PROTOCOL == "grpc" else start_http())  # asyncio keeps no references to tasks
    report("started", "true")
    while await asyncio.to_thread(sys.stdin.readline):
        listener.close()
        report("closed", "true")


if __name__ == "__main__":
    try:
        asyncio.run(run())
    except Exception:
        traceback.print_exc()
    os._exit(0)
