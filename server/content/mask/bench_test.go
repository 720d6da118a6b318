package mask

import (
	"testing"

	"github.com/nacre-server/nacre/server/content/format"
)

const springFile = `# Orders
server:
  port: 8080
spring:
  application:
    name: orders
  datasource:
    driver-class-name: com.mysql.cj.jdbc.Driver
    url: jdbc:mysql://10.0.0.5:3306/orders?useUnicode=true&characterEncoding=utf8
    username: orders
    password: Tq7mZ4vRk2
    hikari:
      maximum-pool-size: 20 # per instance
      connection-timeout: 30000
  redis:
    host: redis.internal
    port: 6379
    password: Zk2pW9
orders:
  # Minutes until an unpaid order is canceled
  payment-timeout: 30
  regions: [eu, us]
logging:
  level:
    com.acme.orders: INFO
`

// BenchmarkRead has the steps that a first comparison of two stages takes for each version of a file.
func BenchmarkRead(b *testing.B) {
	r, v := Default(), Version{Type: Either(format.YAML), Text: []byte(springFile), Name: "orders", Revision: 7}
	for name, step := range map[string]func(){
		"Hide":   func() { r.Hide(v.Type, v.Text) },
		"Show":   func() { r.Show(v) },
		"Fields": func() { _, _ = format.ReadFields(format.YAML, v.Text) },
	} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				step()
			}
		})
	}
}
