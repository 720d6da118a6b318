// Gives the clients their settings, by running the recipe in docs/connect.md with an SDK that only records them.
import { readFileSync } from 'node:fs'

/** All that a test may choose. `httpclient` is the only way to set the timeout of the naming client. */
const choices = ['serverAddr', 'serverList', 'namespace', 'username', 'password', 'cacheDir', 'logger', 'requestTimeout', 'httpclient']

async function recordSettings() {
  const manual = readFileSync(new URL('../../../docs/connect.md', import.meta.url), 'utf8')
  const code = manual.match(/^## Node\.js\n.*?^```js\nimport nacos from 'nacos'\n(.*?)^```/ms)[1]
  const recorded = {}
  const recorder = (kind) =>
    function (settings) {
      recorded[kind] = settings
      return new Proxy({}, { get: () => () => {} })
    }
  const AsyncFunction = recordSettings.constructor
  await new AsyncFunction('nacos', 'console', code)({ NacosConfigClient: recorder('configs'), NacosNamingClient: recorder('services') }, { log() {} })
  return recorded
}

const recipe = await recordSettings()

/** Replaces the recipe's address, login, namespace and logger by those of a test. */
function merge(settings, chosen) {
  const others = Object.keys(chosen).filter((name) => !choices.includes(name))
  if (others.length > 0) throw new Error(`a test must not set ${others}; add it to the recipe in docs/connect.md`)
  return { ...Object.fromEntries(Object.entries(settings).filter(([name]) => !choices.includes(name))), ...chosen }
}

// The caller passes the SDK, because it may have to set variables before the import.
export const newConfigClient = (nacos, chosen) => new nacos.NacosConfigClient(merge(recipe.configs, chosen))
export const newNamingClient = (nacos, chosen) => new nacos.NacosNamingClient(merge(recipe.services, chosen))
