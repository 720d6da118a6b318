// This program tests Nacre with Nacos' SDK for Go. It requires three environment variables: NACRE is the
// path of the server's binary, NACRE_ADMIN_PASSWORD the administrator's password, and NACRE_CLUSTER_KEY the
// key of the cluster.
package main

import (
	"crypto/md5"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/nacos-group/nacos-sdk-go/v2/clients"
	"github.com/nacos-group/nacos-sdk-go/v2/clients/config_client"
	"github.com/nacos-group/nacos-sdk-go/v2/common/constant"
	"github.com/nacos-group/nacos-sdk-go/v2/vo"
)

const group = "sdk"

// patience is the timeout for a listener to receive a change. The SDK checks its listeners every five
// seconds, and drops a push that arrives while it processes other listeners. The server then retries after
// 1, 2, 4, 8 and 16 s.
const patience = 40 * time.Second

func main() {
	if len(os.Args) == 2 { // run only these checks
		alone := map[string]func() error{"cluster": checkCluster, "migrate": checkMigration}[os.Args[1]]
		if alone == nil {
			fmt.Println("FAILED: unknown check", os.Args[1])
			os.Exit(2)
		}
		if err := check(os.Args[1], alone); err != nil {
			os.Exit(1)
		}
		return
	}
	if len(os.Args) == 4 && os.Args[1] == registering {
		fmt.Println(registerAndWait(os.Args[2], os.Args[3]))
		os.Exit(1)
	}
	time.AfterFunc(8*time.Minute, func() {
		fmt.Println("FAILED: took longer than 8 minutes")
		os.Exit(1)
	})
	if err := run(); err != nil {
		fmt.Println("FAILED:", err)
		os.Exit(1)
	}
}

func run() error {
	idle := make(chan error, 1)
	go func() { idle <- check("an early client, one idle minute, then a change", idleMinute) }()
	naming := make(chan error, 1)
	go func() { naming <- checkNaming() }()
	moved := make(chan error, 1)
	go func() { moved <- checkCluster() }()
	migrated := make(chan error, 1)
	go func() {
		migrated <- check("applications move from Nacos while configurations are copied", checkMigration)
	}()
	s, err := newServer()
	if err != nil {
		return err
	}
	defer s.close()
	c, err := connect(s, "")
	if err != nil {
		return err
	}
	k := &checks{s: s, c: c}
	var failed []error
	for _, one := range []struct {
		name string
		run  func() error
	}{
		{"publish, read, remove", k.publishReadRemove},
		{"compare and set", k.cas},
		{"three changes in a row and a removal are told", k.listens},
		{"200 listeners on one client", k.manyListeners},
		{"unicode and a megabyte", k.contents},
		{"types", k.types},
		{"namespaces", k.namespaces},
		{"a beta variant by address, a variant by tag", k.gray},
		{"an encrypted configuration with its key", k.encrypted},
		{"a user who may read, and change a little", k.restricted},
		{"the server is restarted in order", func() error { return k.restart(syscall.SIGTERM) }},
		{"the server is killed", func() error { return k.restart(syscall.SIGKILL) }},
	} {
		failed = append(failed, check(one.name, one.run))
	}
	c.CloseClient()
	return errors.Join(append(failed, <-idle, <-naming, <-moved, <-migrated)...)
}

// check runs one check and prints the result.
func check(name string, run func() error) error {
	start := time.Now()
	err := run()
	if err != nil {
		err = fmt.Errorf("%s: %w", name, err)
		fmt.Printf("FAILED %s (%.1f s): %v\n", name, time.Since(start).Seconds(), err)
		return err
	}
	fmt.Printf("ok     %s (%.1f s)\n", name, time.Since(start).Seconds())
	return nil
}

// settingsOf returns the settings of a client that logs in. Each client gets its own folder in dir.
func settingsOf(dir, user, password string) constant.ClientConfig {
	dir = filepath.Join(dir, fmt.Sprintf("sdk-%d-%d", os.Getpid(), time.Now().UnixNano()))
	return constant.ClientConfig{Username: user, Password: password, TimeoutMs: 5000, NotLoadCacheAtStart: true, LogDir: dir, CacheDir: dir, LogLevel: "error"}
}

func connect(s *server, namespace string, labels ...string) (config_client.IConfigClient, error) {
	cc := settingsOf(s.dir, user, password)
	cc.NamespaceId, cc.DisableUseSnapShot = namespace, true
	if len(labels) > 0 {
		cc.AppConnLabels = map[string]string{labels[0]: labels[1]}
	}
	return clients.NewConfigClient(vo.NacosClientParam{ClientConfig: &cc, ServerConfigs: s.known()})
}

type checks struct {
	s    *server
	c    config_client.IConfigClient
	many []*seen // listeners of the configurations many.0, many.1 and so on
}

func (k *checks) publish(id, content string) error {
	ok, err := k.c.PublishConfig(vo.ConfigParam{DataId: id, Group: group, Content: content})
	if err == nil && !ok {
		err = errors.New("publishing answered false")
	}
	return err
}

func (k *checks) expect(c config_client.IConfigClient, id, want string) error {
	got, err := c.GetConfig(vo.ConfigParam{DataId: id, Group: group})
	if err != nil && want != "" {
		return fmt.Errorf("reading %s: %w", id, err)
	}
	if got != want {
		return fmt.Errorf("%s is %.60q, want %.60q", id, got, want)
	}
	return nil
}

func (k *checks) publishReadRemove() error {
	if err := k.publish("a", "one"); err != nil {
		return err
	}
	if err := k.expect(k.c, "a", "one"); err != nil {
		return err
	}
	if ok, err := k.c.DeleteConfig(vo.ConfigParam{DataId: "a", Group: group}); err != nil || !ok {
		return fmt.Errorf("removing: %t %w", ok, err)
	}
	return k.expect(k.c, "a", "")
}

func digest(s string) string {
	sum := md5.Sum([]byte(s))
	return hex.EncodeToString(sum[:])
}

func (k *checks) cas() error {
	if err := k.publish("cas", "one"); err != nil {
		return err
	}
	p := vo.ConfigParam{DataId: "cas", Group: group, Content: "two", CasMd5: digest("other")}
	if ok, err := k.c.PublishConfig(p); ok || err == nil && ok {
		return errors.New("a wrong md5 was taken")
	}
	if err := k.expect(k.c, "cas", "one"); err != nil {
		return err
	}
	p.CasMd5 = digest("one")
	if ok, err := k.c.PublishConfig(p); err != nil || !ok {
		return fmt.Errorf("the right md5 was refused: %w", err)
	}
	return k.expect(k.c, "cas", "two")
}

// seen collects the values that a listener receives.
type seen struct {
	mu     sync.Mutex
	values []string
}

func (s *seen) add(v string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.values = append(s.values, v)
}

func (s *seen) last() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.values) == 0 {
		return "<nothing>"
	}
	return s.values[len(s.values)-1]
}

func (s *seen) all() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.values)
}

// until waits until the listener's latest value is `want`.
func (s *seen) until(want string, limit time.Duration) error {
	for end := time.Now().Add(limit); ; time.Sleep(5 * time.Millisecond) {
		if s.last() == want {
			return nil
		}
		if time.Now().After(end) {
			return fmt.Errorf("after %v the listener was told %q last, want %q", limit, s.last(), want)
		}
	}
}

func listen(c config_client.IConfigClient, id string) (*seen, error) {
	var s seen
	return &s, c.ListenConfig(vo.ConfigParam{DataId: id, Group: group, OnChange: func(_, _, _, data string) { s.add(data) }})
}

func (k *checks) listens() error {
	s, err := listen(k.c, "told")
	if err != nil {
		return err
	}
	if err := k.publish("told", "0"); err != nil {
		return err
	}
	if err := s.until("0", patience); err != nil {
		return err
	}
	for _, v := range []string{"1", "2", "3"} {
		if err := k.publish("told", v); err != nil {
			return err
		}
	}
	if err := s.until("3", patience); err != nil {
		return err
	}
	if got := s.all(); !slices.IsSorted(got) {
		return fmt.Errorf("an older value came after a newer one: %q", got)
	}
	if _, err := k.c.DeleteConfig(vo.ConfigParam{DataId: "told", Group: group}); err != nil {
		return err
	}
	// The SDK may keep the old content instead of reporting the removal.
	if err := s.until("", 2*time.Second); err != nil {
		if s.last() != "3" {
			return err
		}
		return k.expect(k.c, "told", "")
	}
	return nil
}

func (k *checks) manyListeners() error {
	for i := range 200 {
		s, err := listen(k.c, fmt.Sprintf("many.%d", i))
		if err != nil {
			return err
		}
		k.many = append(k.many, s)
	}
	if err := k.allListen(); err != nil {
		return err
	}
	for _, round := range []string{"first", "second"} {
		if err := k.publishMany(round); err != nil {
			return err
		}
		if err := k.manyTold(round); err != nil {
			return err
		}
	}
	if asked, err := k.s.isListenedFor("many.0", group); !asked {
		return fmt.Errorf("the server does not know whom it has told: %v", err)
	}
	return nil
}

// allListen waits until the server knows all listeners. If a listener is added while the SDK renews its
// listeners, the SDK may never send the new one to the server. allListen registers such listeners again.
func (k *checks) allListen() error {
	id := func(i int) string { return fmt.Sprintf("many.%d", i) }
	known, end, anew := 0, time.Now().Add(patience), time.Now().Add(maxSilence)
	for ; known < len(k.many); time.Sleep(5 * time.Millisecond) {
		for known < len(k.many) {
			if asked, err := k.s.isListenedFor(id(known), group); err != nil {
				return err
			} else if !asked {
				break
			}
			known++
		}
		switch now := time.Now(); {
		case known == len(k.many) || now.Before(anew):
			continue
		case now.After(end):
			return fmt.Errorf("the server does not know who listens for %s", id(known))
		}
		count := 0
		for i := known; i < len(k.many); i++ {
			if asked, err := k.s.isListenedFor(id(i), group); asked || err != nil {
				continue
			}
			count++
			if err := k.c.CancelListenConfig(vo.ConfigParam{DataId: id(i), Group: group}); err != nil {
				return err
			}
			var err error
			if k.many[i], err = listen(k.c, id(i)); err != nil {
				return err
			}
		}
		fmt.Printf("       the SDK never asked for %d of its configurations; it listens anew\n", count)
		anew = time.Now().Add(maxSilence)
	}
	return nil
}

// publishMany publishes a change over HTTP to each configuration that has a listener.
func (k *checks) publishMany(round string) error {
	for i := range k.many {
		if err := k.s.publish(form("dataId", fmt.Sprintf("many.%d", i), "group", group, "content", fmt.Sprintf("%d %s", i, round))); err != nil {
			return err
		}
	}
	return nil
}

// maxSilence is how long the SDK may take to send a new listener to the server, which it does every five seconds.
// If the server still doesn't know a listener after that, the SDK has forgotten it.
const maxSilence = 7 * time.Second

// maxForgotten is the maximum number of listeners that the SDK may forget; see restart.
const maxForgotten = 3

func (k *checks) manyTold(round string) error {
	forgotten := 0
	for i, s := range k.many {
		want, id := fmt.Sprintf("%d %s", i, round), fmt.Sprintf("many.%d", i)
		err := s.until(want, patience)
		if err != nil && forgotten < maxForgotten {
			if asked, why := k.s.isListenedFor(id, group); asked || why != nil {
				return fmt.Errorf("listener %d, of which the server knows: %w, %v", i, err, why)
			}
			forgotten++
			fmt.Printf("       the SDK never asked for %s; it listens anew\n", id)
			if err := k.c.CancelListenConfig(vo.ConfigParam{DataId: id, Group: group}); err != nil {
				return err
			}
			if k.many[i], err = listen(k.c, id); err != nil {
				return err
			}
			err = k.many[i].until(want, patience)
		}
		if err != nil {
			return fmt.Errorf("listener %d: %w", i, err)
		}
	}
	return nil
}

func (k *checks) contents() error {
	for id, content := range map[string]string{
		"unicode": "grün, 中文, 🐚, \u0000 and a tab\t\r\n", "large": strings.Repeat("0123456789abcde\n", 1<<16),
	} {
		if err := k.publish(id, content); err != nil {
			return fmt.Errorf("%s: %w", id, err)
		}
		if err := k.expect(k.c, id, content); err != nil {
			return err
		}
	}
	return nil
}

func (k *checks) types() error {
	for _, typ := range []string{"json", "yaml", "properties", "xml", "text", "html", "toml"} {
		if ok, err := k.c.PublishConfig(vo.ConfigParam{DataId: "typed", Group: group, Content: "x " + typ, Type: typ}); err != nil || !ok {
			return fmt.Errorf("%s: %w", typ, err)
		}
		if got, err := k.s.header("typed", group, "Config-Type"); err != nil || got != typ {
			return fmt.Errorf("the type is %q, want %q (%v)", got, typ, err)
		}
	}
	return nil
}

func (k *checks) namespaces() error {
	other, err := connect(k.s, "other")
	if err != nil {
		return err
	}
	defer other.CloseClient()
	if err := k.publish("shared", "of the default one"); err != nil {
		return err
	}
	if ok, err := other.PublishConfig(vo.ConfigParam{DataId: "shared", Group: group, Content: "of the other one"}); err != nil || !ok {
		return fmt.Errorf("publishing in another namespace: %w", err)
	}
	if err := k.expect(k.c, "shared", "of the default one"); err != nil {
		return err
	}
	return k.expect(other, "shared", "of the other one")
}

func (k *checks) gray() error {
	if err := k.publish("gray", "for all"); err != nil {
		return err
	}
	s, err := listen(k.c, "gray")
	if err != nil {
		return err
	}
	if ok, err := k.c.PublishConfig(vo.ConfigParam{DataId: "gray", Group: group, Content: "for this address", BetaIps: strings.Join(own(), ",")}); err != nil || !ok {
		return fmt.Errorf("publishing a beta: %w", err)
	}
	if err := s.until("for this address", patience); err != nil {
		return err
	}
	if err := k.expect(k.c, "gray", "for this address"); err != nil {
		return err
	}
	if got, err := k.s.header("gray", group, "Content-MD5"); err != nil || got != digest("for all") && got != digest("for this address") {
		return fmt.Errorf("over HTTP the md5 is %s (%v)", got, err)
	}
	if err := k.publish("tagged", "for all"); err != nil {
		return err
	}
	if err := k.s.publish(form("dataId", "tagged", "group", group, "content", "for the tag", "tag", "blue")); err != nil {
		return err
	}
	if err := k.expect(k.c, "tagged", "for all"); err != nil {
		return err
	}
	// The SDK sends its tag as a label of the connection, not with each read.
	blue, err := connect(k.s, "", "Vipserver-Tag", "blue")
	if err != nil {
		return err
	}
	defer blue.CloseClient()
	if err := k.expect(blue, "tagged", "for the tag"); err != nil {
		return fmt.Errorf("with the tag: %w", err)
	}
	if s, err = listen(blue, "tagged"); err != nil {
		return err
	}
	if err := k.s.publish(form("dataId", "tagged", "group", group, "content", "again for the tag", "tag", "blue")); err != nil {
		return err
	}
	return s.until("again for the tag", patience)
}

// own returns the addresses of this machine. The SDK reports one of them as its own address.
func own() []string {
	out := []string{"127.0.0.1"}
	addrs, err := net.InterfaceAddrs()
	if err != nil {
		return out
	}
	for _, a := range addrs {
		if n, ok := a.(*net.IPNet); ok && n.IP.To4() != nil {
			out = append(out, n.IP.String())
		}
	}
	return out
}

func (k *checks) encrypted() error {
	const id = "cipher-aes-x"
	if err := k.s.publish(form("dataId", id, "group", group, "content", "ciphertext", "encryptedDataKey", "the key")); err != nil {
		return err
	}
	if err := k.expect(k.c, id, "ciphertext"); err != nil {
		return err
	}
	if ok, err := k.c.PublishConfig(vo.ConfigParam{DataId: id, Group: group, Content: "other", EncryptedDataKey: "another key"}); err != nil || !ok {
		return fmt.Errorf("publishing with a key: %w", err)
	}
	if got, err := k.s.header(id, group, "Encrypted-Data-Key"); err != nil || got != "another key" {
		return fmt.Errorf("the key is %q, want %q (%v)", got, "another key", err)
	}
	return nil
}

// restart stops the server with a signal, starts it again, and checks that a client still receives changes.
// The client has only one listener. With hundreds of listeners, the SDK may treat a new listener as
// registered although it never sent it to the server, and correct this only after five minutes.
func (k *checks) restart(sig syscall.Signal) error {
	c, err := connect(k.s, "")
	if err != nil {
		return err
	}
	defer c.CloseClient()
	id := fmt.Sprintf("restart.%d", sig)
	publish := func(content string) error {
		return k.s.publish(form("dataId", id, "group", group, "content", content))
	}
	s, err := listen(c, id)
	if err != nil {
		return err
	}
	if err := publish("before"); err != nil {
		return err
	}
	if err := s.until("before", patience); err != nil {
		return err
	}
	k.s.end(sig)
	time.Sleep(500 * time.Millisecond)
	if err := k.s.start(); err != nil {
		return err
	}
	// Publish before the client has reconnected. It must receive this change when it registers its listener
	// again.
	if err := publish("meanwhile"); err != nil {
		return err
	}
	if err := s.until("meanwhile", patience); err != nil {
		return err
	}
	if err := publish("after"); err != nil {
		return err
	}
	return s.until("after", patience)
}

// idleMinute checks a client that starts before its server and then stays idle for a minute.
func idleMinute() error {
	s, err := reserve(1000)
	if err != nil {
		return err
	}
	defer s.close()
	c, err := connect(s, "")
	if err != nil {
		return err
	}
	defer c.CloseClient()
	told, err := listen(c, "idle")
	if err != nil {
		return err
	}
	time.Sleep(500 * time.Millisecond) // the client fails to connect and to log in
	if err := s.start(); err != nil {
		return err
	}
	time.Sleep(time.Minute)
	if err := s.publish(form("dataId", "idle", "group", group, "content", "awake")); err != nil {
		return err
	}
	return told.until("awake", time.Second)
}
