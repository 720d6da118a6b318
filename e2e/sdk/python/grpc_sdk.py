"""Checks Nacre with Nacos' SDK for Python of version 3, which speaks gRPC. NACRE names the binary of the server,
NACRE_ADMIN_PASSWORD is for logins."""
import asyncio
import json
import signal
import socket
import tempfile

import psutil
from v2.nacos import ConfigParam, NacosConfigService

import grpc_naming
import recipe
from nacre import GROUP, LIMIT, PASSWORD, USER, Seen, Server, check, digest, finish, poll, same


async def connect(server, namespace="", labels=None):
    folder = tempfile.mkdtemp(prefix="sdk", dir=server.dir)
    config = recipe.settings(server.address, folder, namespace=namespace, user=USER, password=PASSWORD, timeout_ms=LIMIT * 1000, labels=labels or {})
    return await NacosConfigService.create_config_service(config)


async def listen(client, data_id):
    seen = Seen()

    async def told(tenant, group, data_id, content):
        seen.values.append(content)

    await client.add_listener(data_id, GROUP, told)
    return seen


class Checks:
    def __init__(self, server, client):
        self.server, self.client, self.many_seen = server, client, []

    async def publish(self, data_id, content, **more):
        done = await self.client.publish_config(ConfigParam(data_id=data_id, group=GROUP, content=content, **more))
        assert done, "publishing answered false"

    async def read(self, data_id, client=None):
        return await (client or self.client).get_config(ConfigParam(data_id=data_id, group=GROUP))

    async def basics(self):
        await self.publish("a", "one")
        same(await self.read("a"), "one")
        assert await self.client.remove_config(ConfigParam(data_id="a", group=GROUP))
        same(await self.read("a") or "", "")

    async def cas(self):
        await self.publish("cas", "one")
        try:
            taken = await self.client.publish_config(ConfigParam(data_id="cas", group=GROUP, content="two", cas_md5=digest("other")))
        except Exception:
            taken = False
        assert not taken, "a wrong md5 was taken"
        same(await self.read("cas"), "one")
        await self.publish("cas", "two", cas_md5=digest("one"))
        same(await self.read("cas"), "two")

    async def listens(self):
        seen = await listen(self.client, "told")
        await self.publish("told", "0")
        await seen.until("0")
        for value in "123":
            await self.publish("told", value)
        await seen.until("3")
        same(seen.values, sorted(seen.values))
        await self.client.remove_config(ConfigParam(data_id="told", group=GROUP))
        await seen.until("")
        same(await self.read("told") or "", "")

    async def many(self):
        self.many_seen = [await listen(self.client, f"many.{i}") for i in range(200)]
        for turn in ("first", "second"):
            await self.publish_many(turn)
            await self.many_told(turn)

    async def publish_many(self, turn):
        for i in range(len(self.many_seen)):
            await asyncio.to_thread(self.server.publish, f"many.{i}", f"{i} {turn}")

    async def many_told(self, turn):
        for i, seen in enumerate(self.many_seen):
            await seen.until(f"{i} {turn}")

    async def contents(self):
        for data_id, content in (("unicode", "grün, 中文, 🐚, \x01 and a tab\t\r\n"), ("large", "0123456789abcde\n" * (1 << 16))):
            await self.publish(data_id, content)
            same(await self.read(data_id), content)

    async def types(self):
        for kind in ("json", "yaml", "properties", "xml", "text", "html", "toml"):
            await self.publish("typed", "x " + kind, type=kind)
            same(self.server.header("typed", "Config-Type"), kind)

    async def namespaces(self):
        other = await connect(self.server, "other")
        await self.publish("shared", "of the default one")
        assert await other.publish_config(ConfigParam(data_id="shared", group=GROUP, content="of the other one"))
        same(await self.read("shared"), "of the default one")
        same(await self.read("shared", other), "of the other one")
        await other.shutdown()

    async def gray(self):
        await self.publish("gray", "for all")
        seen = await listen(self.client, "gray")
        addresses = {a.address for some in psutil.net_if_addrs().values() for a in some if a.family == socket.AF_INET}
        await self.publish("gray", "for this address", beta_ips=",".join(addresses))
        await seen.until("for this address")
        same(await self.read("gray"), "for this address")
        await self.publish("tagged", "for all")
        await self.publish("tagged", "for the tag", tag="blue")
        same(await self.read("tagged"), "for all")
        blue = await connect(self.server, labels={"Vipserver-Tag": "blue"})  # this SDK says its tag in a label of the connection
        same(await self.read("tagged", blue), "for the tag")
        seen = await listen(blue, "tagged")
        await self.publish("tagged", "again for the tag", tag="blue")
        await seen.until("again for the tag")
        await blue.shutdown()

    async def encrypted(self):
        data_id = "cipher-aes-x"  # the SDK encrypts for a key service; without one it passes the content and the key on
        self.server.publish(data_id, "ciphertext", encryptedDataKey="the key")
        same(await self.read(data_id), "ciphertext")
        await self.publish(data_id, "other", encrypted_data_key="another key")
        same(self.server.header(data_id, "Encrypted-Data-Key"), "another key")

    async def restart(self, sig):
        data_id = f"restart.{sig}"
        seen = await listen(self.client, data_id)
        await self.publish(data_id, "before")
        await seen.until("before")
        await asyncio.to_thread(self.server.end, sig)
        await asyncio.sleep(0.5)  # not a wait: downtime
        await asyncio.to_thread(self.server.start)
        # Published before the client is back: it must learn of it when it listens again.
        self.server.publish(data_id, "meanwhile")
        await self.publish_many(data_id)
        await seen.until("meanwhile")
        await self.many_told(data_id)
        await self.publish(data_id, "after")
        await seen.until("after")


async def restart_during_round():
    """The SDK reads the second configuration on its new connection, and doesn't listen to it there unless it is reminded."""
    server = await asyncio.to_thread(Server)
    try:
        client = await connect(server)
        seen, restarted = {"one": Seen(), "two": Seen()}, []

        async def told(tenant, group, data_id, content):
            if not restarted:  # the round waits for this listener
                restarted.append(True)
                await asyncio.to_thread(server.end, signal.SIGKILL)
                await asyncio.to_thread(server.start)
                await poll(1, lambda: len(json.load(server.ask("/nacos/v2/core/loader/current", {}))))
                await poll(True, client.server_health)
            seen[data_id].values.append(content)

        for data_id in seen:
            await client.add_listener(data_id, GROUP, told)
        await poll(True, lambda: all(map(server.has_listener, seen)))
        for data_id in seen:  # this blocks the SDK, so that one round finds both changes
            server.publish(data_id, "before")
        for one in seen.values():
            await one.until("before", 2 * LIMIT)
        for data_id, one in seen.items():
            server.publish(data_id, "after")
            await one.until("after")
        await client.shutdown()
    finally:
        server.close()


async def idle():
    server = Server()
    client = await connect(server)
    seen = await listen(client, "idle")
    await asyncio.sleep(60)  # not a wait: the idle time
    server.publish("idle", "awake")
    await seen.until("awake")
    await client.shutdown()
    server.close()


async def main():
    failed = []
    idling = asyncio.create_task(check("one idle minute, then a change", idle, failed))
    naming = asyncio.create_task(grpc_naming.run(failed))
    server = Server()
    checks = Checks(server, await connect(server))
    for name, run in (
            ("publish, read, remove", checks.basics), ("compare and set", checks.cas),
            ("three changes in a row and a removal are told", checks.listens), ("200 listeners on one client", checks.many),
            ("unicode and a megabyte", checks.contents), ("types", checks.types), ("namespaces", checks.namespaces),
            ("a beta variant by address, a variant by tag", checks.gray), ("an encrypted configuration with its key", checks.encrypted),
            ("the server is restarted in order", lambda: checks.restart(signal.SIGTERM)),
            ("the server is killed", lambda: checks.restart(signal.SIGKILL)),
            ("a restart during a listening round loses no listener", restart_during_round)):
        await check(name, run, failed)
    await checks.client.shutdown()
    server.close()
    await naming
    await idling
    finish(failed)


if __name__ == "__main__":
    asyncio.run(main())
