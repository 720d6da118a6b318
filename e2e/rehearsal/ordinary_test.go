package rehearsal

import (
	"bytes"
	"crypto/tls"
	"encoding/pem"
	"fmt"
	"net/http"
	"strings"
	"syscall"
	"testing"

	"github.com/nacre-server/nacre/e2e/process"
)

// TestInstallation checks what the recipe promises, without applications.
func TestInstallation(t *testing.T) {
	s := install(t, setup{})
	const (
		secret = "pearls-before-swine"
		read   = "/nacos/v1/cs/configs?tenant=prod&group=DEFAULT_GROUP&dataId=db.yml"
	)
	s.publish("db.yml", "password: "+secret)
	for url, want := range map[string]int{
		publicURL + read:                             http.StatusForbidden,
		s.nodes[0].url() + read:                      http.StatusForbidden,
		"http://10.0.0.1:8848" + read:                http.StatusBadRequest,
		"http://10.0.0.1:8848/metrics?accessToken=x": http.StatusBadRequest,
	} {
		s.workstation.must(fmt.Sprintf("curl -s -o /dev/null -w '%%{http_code}' --cacert ca.pem '%s'", url), fmt.Sprint(want))
	}
	s.workstation.must(`curl -s -o /dev/null -w '%{http_code}' --cacert ca.pem --oauth2-bearer "$(cat nacre.token)" '`+publicURL+read+"'", "403")
	s.proxy.must("curl -s -H 'X-Forwarded-Proto: https' http://10.0.0.1:8848/readyz", "the proxy must connect with https://")
	s.workstation.must("if nacre put -n prod db.yml --user "+author+" --content 'a: 1'; then exit 1; fi", "approval")
	s.workstation.must("nacre watch --since 0 --count 1")
	s.workstation.must("head -c 3000000 /dev/zero | base64 >large.txt; nacre put large.txt large.txt; nacre get large.txt | cmp - large.txt")

	const latest = "$(ls /var/backups/nacre/nacre-*.gz | tail -n 1)"
	for _, node := range s.nodes {
		node.await("nacre get -n prod db.yml", secret) // without --server and --ca-cert
		node.await("zgrep -q db.yml " + latest)
		node.must("! grep -r " + secret + " /var/lib/nacre && ! zgrep " + secret + " " + latest)
	}
	s.awaitSeries("nacre_backup_age_seconds < 120", len(s.nodes))
	s.awaitHealthy()
	s.nodes[0].await("nacre doctor") // it reports an error while a busy machine causes an election

	s.nodes[0].await("cp " + latest + " backup.gz")
	s.publish("db.yml", "password: wrong")
	s.nodes[0].must("nacre restore backup.gz --namespace prod --yes")
	s.workstation.await("nacre get -n prod db.yml", secret)

	s.expectProxyUsesReturnedNodes()
}

func TestOrdinaryDay(t *testing.T) {
	p := install(t, setup{}).openShop()
	p.changeGreeting("approved")
	p.renewCertificate()
	p.orders = append(p.orders, p.startSpring("orders", 2)...)
	p.awaitTraffic()
	p.rollOutGreeting("guarded")
	p.renewCertificate()
	p.deploy()
	for range 3 {
		p.startLight("report-job", 1)[0].stop()
	}
	p.changeGreeting("deployed")
	p.expectQuiet()
}

// deploy replaces all providers by one new replica each.
func (p *shop) deploy() {
	p.t.Helper()
	oldOrders, oldGreeter := p.orders, p.greeter
	p.greeter = p.launch("provider", "greeter")
	p.orders = p.startSpring("orders", 1)
	p.greeter.awaitStarted()
	p.awaitTraffic()
	for _, a := range oldOrders {
		// The shutdown hook of the Java SDK 3.0.3 can make Spring skip its wait after deregistering.
		p.workstation.must("nacre instance offline --caller-cache 0s -n prod orders " + a.ip)
		p.storefront.awaitNoCallsTo(a)
		a.stop(syscall.SIGTERM)
	}
	oldGreeter.stop(syscall.SIGTERM)
	p.awaitTraffic()
}

func (p *shop) rollOutGreeting(greeting string) {
	p.t.Helper()
	noError(p.t, p.tryChange("orders.yml", p.shopConfig("hello", greeting), object{"steps": []int{50, 100}, "stepMs": 10_000}))
	p.awaitNotification("rollout.ended", "", "completed")
	p.awaitGreeting(greeting, p.orders...)
}

func (s *site) renewCertificate() {
	s.t.Helper()
	s.workstation.must(steps(s.t, recipe, "Create keys and a certificate", 2)[1])
	renewed, _ := pem.Decode([]byte(readFile(s.t, s.workstation.home+"/cert.pem")))
	s.proxy.copyFrom(s.workstation, "cert.pem key.pem")
	s.proxy.must("cp cert.pem key.pem /etc/nginx; systemctl reload nginx")
	addresses := []string{proxyIP + ":8848"}
	for _, node := range s.nodes {
		node.copyFrom(s.workstation, "cert.pem key.pem")
		node.must("cp cert.pem key.pem /etc/nacre")
		addresses = append(addresses, node.ip+":8848", node.ip+":9848")
	}
	config := s.tlsConfig()
	config.ServerName = "nacre.example.com"
	for _, address := range addresses {
		eventually(s.t, func() error {
			conn, err := tls.Dial("tcp", address, config)
			noError(s.t, err)
			defer conn.Close()
			if !bytes.Equal(conn.ConnectionState().PeerCertificates[0].Raw, renewed.Bytes) {
				return fmt.Errorf("%s has the old certificate", address)
			}
			return nil
		})
	}
}

func TestUpgradeFromLastRelease(t *testing.T) {
	s := install(t, setup{release: process.Release(t, binary)})
	// That release requires approvals for Dubbo's own records, too.
	const skipApprovals = "/nacos/v1/auth/permissions?resource=prod:*:config/*&action=rwe&role=" + appUser
	s.api(admin, "POST "+skipApprovals, nil, nil)
	p := s.openShop()
	writes := s.startWrites()
	leader, followers := s.roles()
	for _, node := range append(followers, leader) {
		node.must(fmt.Sprintf("install %q /usr/bin/nacre; cp /usr/share/nacre/nacre.yml /etc/nacre; systemctl restart nacre", binary))
		s.awaitReady()
		p.changeGreeting("upgraded-" + strings.ReplaceAll(node.ip, ".", "-"))
	}
	writes.expectNoneLost()
	s.exemptDubbo()
	s.api(admin, "DELETE "+skipApprovals, nil, nil)
	p.deploy()
	p.expectQuiet()
}
