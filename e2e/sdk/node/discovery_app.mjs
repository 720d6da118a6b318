// A provider and consumer of the outage checks; see go/discovery_app.go. The arguments are SERVERS IP DIR PROVIDED CONSUMED LISTEN.
import { createServer } from 'node:net'
import { createInterface } from 'node:readline'
import nacos from 'nacos'
import { newNamingClient } from './recipe.mjs'

const [servers, ip, , provided, consumed, listenIP] = process.argv.slice(2)
const port = 8080
const logger = { ...console, info() {}, debug() {} }

function report(service, list) {
  const healthy = list.filter((instance) => instance.healthy)
  console.log(`list ${service}=${healthy.map((instance) => `${instance.ip}:${instance.port}`)}`)
}

const listener = createServer((socket) => socket.destroy()).listen(port, listenIP)
const client = newNamingClient(nacos, { serverList: servers.split(','), namespace: 'public', logger })
client.on('error', (e) => console.error(e.message))
await client.ready()
for (const service of provided.split(',')) {
  await client.registerInstance(service, { ip, port })
}
for (const service of consumed.split(',')) {
  client.subscribe(service, (list) => report(service, list))
}
console.log('started=true')
createInterface({ input: process.stdin })
  .on('line', () => listener.close(() => console.log('closed=true')))
  .on('close', () => process.exit(0))
