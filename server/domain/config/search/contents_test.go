package search

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
)

var (
	benchWords = strings.Fields(`account address alert amount api archive audit balance batch billing bonus branch bucket budget cache campaign
		cart catalog channel checkout claim client cluster coupon credit currency customer daily delivery device discount dispatch document
		email event export fallback feature feed fee fraud gateway geo gift health history image import index inventory invoice item job
		journal label ledger limit listener locale location login loyalty mail market member merchant message metrics mobile monitor network
		notice offer order outbox partner payment permission picture pipeline plan points policy price print product profile promotion
		quote rating refund region registry reminder report request retention return review reward route rule sales schedule search segment
		seller session settlement shipment shop signature stock storage store subscription supplier support survey sync tariff tax template
		tenant ticket timeline topic tracking transfer travel upload user vendor video voucher wallet warehouse warranty webhook wishlist`)
	benchSettings = strings.Fields(`enabled timeout retries max-size min-idle interval threshold batch-size queue-capacity ttl url mode
		rate-limit concurrency base-path topic bucket prefix schema version`)
)

// sampleContent returns 1 to 5 KB of typical service settings. The result depends only on i. Three out of four are
// YAML, and the others are properties.
func sampleContent(i int) (typ string, content []byte) {
	r := rand.New(rand.NewPCG(uint64(i), 1))
	word := func() string { return benchWords[r.IntN(len(benchWords))] }
	name := word() + "-" + word()
	size := 1000 + r.IntN(2000)*(1+r.IntN(2))
	keys := [][2]string{
		{"server.port", fmt.Sprint(8000 + r.IntN(2000))}, {"server.shutdown", "graceful"}, {"spring.application.name", name},
		{"spring.datasource.url", fmt.Sprintf("jdbc:mysql://db-%d.internal:3306/%s?useSSL=true", r.IntN(300), word())},
		{"spring.datasource.username", name}, {"spring.datasource.password", fmt.Sprintf("%x", r.Uint64())},
		{"spring.datasource.hikari.maximum-pool-size", fmt.Sprint(5 + r.IntN(60))},
		{"spring.redis.host", fmt.Sprintf("redis-%d.internal", r.IntN(1000))}, {"spring.redis.port", "6379"},
		{"spring.kafka.bootstrap-servers", fmt.Sprintf("kafka-%d:9092,kafka-%d:9092", r.IntN(20), r.IntN(20))},
		{"management.endpoints.web.exposure.include", "health,info,prometheus"}, {"logging.level.root", "INFO"},
	}
	total := 0
	for _, k := range keys {
		total += len(k[0]) + len(k[1])
	}
	fixed, known := len(keys), make(map[string]bool)
	for total < size {
		section := word() + "." + word()
		for range 2 + r.IntN(5) {
			k := [2]string{"app." + section + "." + benchSettings[r.IntN(len(benchSettings))], ""}
			if known[k[0]] {
				continue
			}
			known[k[0]] = true
			switch r.IntN(6) {
			case 0:
				k[1] = "true"
			case 1, 2:
				k[1] = fmt.Sprint(r.IntN(100_000))
			case 3:
				k[1] = word() + "-" + word()
			case 4:
				k[1] = fmt.Sprintf("https://%s.%s.example.com/v%d", word(), word(), r.IntN(4))
			default:
				k[1] = fmt.Sprintf("%ds", r.IntN(120))
			}
			keys = append(keys, k)
			total += len(k[0]) + len(k[1])
		}
	}
	slices.SortFunc(keys[fixed:], func(a, b [2]string) int { return strings.Compare(a[0], b[0]) })
	var b strings.Builder
	if i%4 == 3 {
		for _, k := range keys {
			fmt.Fprintf(&b, "%s=%s\n", k[0], k[1])
		}
		return "properties", []byte(b.String())
	}
	var last []string
	for _, k := range keys {
		path := strings.Split(k[0], ".")
		same := 0
		for same < min(len(last), len(path)-1) && last[same] == path[same] {
			same++
		}
		for j := same; j < len(path); j++ {
			b.WriteString(strings.Repeat("  ", j) + path[j] + ":")
			if j == len(path)-1 {
				b.WriteString(" " + k[1])
			}
			b.WriteByte('\n')
		}
		last = path
	}
	return "yaml", []byte(b.String())
}

// sampleFixture returns n configurations with sample contents, in 20 namespaces.
func sampleFixture(n int) *fixture {
	h := newFixture()
	for i := range n {
		typ, content := sampleContent(i)
		h.put(config.Entry{
			Key:        config.Key{Namespace: fmt.Sprintf("ns-%02d", i%20), Group: fmt.Sprintf("GROUP_%d", i%7), DataID: fmt.Sprintf("service-%06d", i)},
			Attributes: config.Attributes{Type: typ, AppName: fmt.Sprintf("app-%d", i%50), Tags: []string{fmt.Sprint("t", i%10)}},
			Content:    content, MD5: config.MD5(content), SrcUser: "alice", ModifiedMs: nowMs - int64(i)*60_000,
		})
	}
	return h
}
