// The application of the outage checks; see go/outage_app.go. The arguments are SERVERS IP DIR.
import { createInterface } from 'node:readline'
import nacos from 'nacos'
import { newConfigClient, newNamingClient } from './recipe.mjs'

const [servers, ip, cacheDir] = process.argv.slice(2)
const group = 'torture'
const service = 'shop'
const logger = { ...console, info() {}, debug() {} }

async function report(subject, call) {
  try {
    console.log(`${subject}=${(await call()) ?? ''}`)
  } catch (e) {
    console.log(`${subject}=error: ${e.message}`)
  }
}

async function ready(client) {
  client.on('error', (e) => console.error(e.message))
  await client.ready()
  return client
}

const configs = await ready(newConfigClient(nacos, { serverAddr: servers, cacheDir, logger }))

async function read() {
  await report('read constant', () => configs.getConfig('constant', group))
  await report('read optional', () => configs.getConfig('optional', group))
}

await read()
for (const dataId of ['changing', 'newer']) {
  configs.subscribe({ dataId, group }, (content) => report(`holds ${dataId}`, () => content))
}
const services = await ready(newNamingClient(nacos, { serverList: servers.split(','), namespace: 'public', logger }))
await report('instances', async () => (await services.selectInstances(service)).length)
await report('registered', () => services.registerInstance(service, { ip, port: 80 }).then(() => true))
await report('started', () => true)
createInterface({ input: process.stdin }).on('line', read).on('close', () => process.exit(0))
