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

	"nacre/e2e/sdk/go/recipe"
)

const group = "sdk"

// patience is the limit of all waits. It only detects a hang, and is well below the five minutes after which the SDK
// listens to all its configurations again.
const patience = time.Minute

// runLimit is the timeout for all checks together. It only detects a hang, and is shorter than the timeout in
// scripts/sdk.sh.
const runLimit = 30 * time.Minute

// timingEnabled reports whether checks of elapsed time are on. They need an idle machine, so only "make test-extended"
// turns them on.
func timingEnabled() bool { return os.Getenv("NACRE_TEST_TIMING") == "1" }

// poll calls try until it returns nil. After the limit, it returns the last error.
func poll(limit time.Duration, try func() error) error {
	end := time.Now().Add(limit)
	for pause := time.Millisecond; ; pause = min(2*pause, 50*time.Millisecond) {
		err := try()
		if err == nil {
			return nil
		}
		if time.Now().After(end) {
			return fmt.Errorf("after %v: %w", limit, err)
		}
		time.Sleep(pause)
	}
}

func main() {
	commands := map[string]func([]string) error{"repeat": repeat, "rollout": checkRollouts, orderService: runOrderService, "outage-app": runOutageApp}
	if len(os.Args) >= 2 && commands[os.Args[1]] != nil {
		if err := commands[os.Args[1]](os.Args[2:]); err != nil {
			fmt.Println("FAILED:", err)
			os.Exit(1)
		}
		return
	}
	if len(os.Args) == 2 { // run only these checks
		alone := map[string]func() error{"cluster": checkCluster, "migrate": checkMigration, "slow-restart": slowRestart}[os.Args[1]]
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
	time.AfterFunc(runLimit, func() {
		fmt.Println("FAILED: took longer than", runLimit)
		os.Exit(1)
	})
	if err := run(); err != nil {
		fmt.Println("FAILED:", err)
		os.Exit(1)
	}
}

func run() error {
	// These checks have their own servers.
	others := []func() error{
		checkCluster, checkNaming,
		func() error { return check("an early client, one idle minute, then a change", idleMinute) },
		func() error { return check("200 listeners on one client", manyListeners) },
		func() error {
			return check("applications move from Nacos while configurations are copied", checkMigration)
		},
		func() error {
			return check("a slow read after a restart loses no listener", func() error { return unlessForgotten(slowRestart) })
		},
	}
	errs := make([]error, len(others))
	var all sync.WaitGroup
	for i, run := range others {
		all.Go(func() { errs[i] = run() })
	}
	err := checkConfigs()
	all.Wait()
	return errors.Join(append(errs, err)...)
}

func checkConfigs() error {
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
		{"a schedule is merged with a later change", k.mergedSchedule},
		{"unicode and a megabyte", k.contents},
		{"types", k.types},
		{"namespaces", k.namespaces},
		{"a beta variant by address, a variant by tag", k.gray},
		{"an encrypted configuration with its key", k.encrypted},
		{"a user who may read, and change a little", k.restricted},
		{"the server is restarted in order", func() error { return unlessForgotten(func() error { return restart(syscall.SIGTERM) }) }},
		{"the server is killed", func() error { return unlessForgotten(func() error { return restart(syscall.SIGKILL) }) }},
	} {
		failed = append(failed, check(one.name, one.run))
	}
	c.CloseClient()
	return errors.Join(failed...)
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
func settingsOf(servers []constant.ServerConfig, dir, user, password string) recipe.Client {
	dir = filepath.Join(dir, fmt.Sprintf("sdk-%d-%d", os.Getpid(), time.Now().UnixNano()))
	return recipe.Client{Servers: servers, User: user, Password: password, Timeout: patience, LogDir: dir, CacheDir: dir, LogLevel: "error"}
}

func connect(s *server, namespace string, labels ...string) (config_client.IConfigClient, error) {
	settings := settingsOf(s.known(), s.dir, user, password)
	settings.Namespace = namespace
	if len(labels) > 0 {
		settings.Labels = map[string]string{labels[0]: labels[1]}
	}
	return clients.NewConfigClient(settings.Param())
}

type checks struct {
	s *server
	c config_client.IConfigClient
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
	added  chan struct{} // closed by the next value; nil if nothing waits
}

func (s *seen) add(v string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.values = append(s.values, v)
	if s.added != nil {
		close(s.added)
		s.added = nil
	}
}

// next returns a channel that is closed when the listener receives another value.
func (s *seen) next() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.added == nil {
		s.added = make(chan struct{})
	}
	return s.added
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
	for end := time.After(limit); ; {
		next := s.next()
		if s.last() == want {
			return nil
		}
		select {
		case <-next:
		case <-end:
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
	if err := k.expect(k.c, "told", ""); err != nil {
		return err
	}
	if last := s.last(); last != "" && last != "3" {
		return fmt.Errorf("after the removal, the listener was told %q", last)
	}
	return nil
}

func manyListeners() error {
	s, err := newServer()
	if err != nil {
		return err
	}
	defer s.close()
	c, err := connect(s, "")
	if err != nil {
		return err
	}
	defer c.CloseClient()
	ids := make([]string, 200)
	for i := range ids {
		ids[i] = fmt.Sprintf("many.%d", i)
	}
	all, err := listenToAll(s, c, ids)
	if err != nil {
		return err
	}
	for _, round := range []string{"first", "second"} {
		for _, id := range ids {
			if err := s.publish(form("dataId", id, "group", group, "content", id+" "+round)); err != nil {
				return err
			}
		}
		for i, id := range ids {
			if err := all[i].until(id+" "+round, manyPatience); err != nil {
				return err
			}
		}
	}
	if asked, err := s.isListenedFor(ids[0], group); !asked {
		return fmt.Errorf("the server has no record of the notified clients: %v", err)
	}
	return nil
}

// manyPatience is the limit for many simultaneous changes. The SDK drops the pushes that arrive during a listening
// round, so the server has to repeat them many times. Both rounds end before the SDK's five minutes.
const manyPatience = 2 * time.Minute

// listenToAll adds listeners to a new client, and waits until the server knows them. The SDK never sends a listener
// that is added during a listening round. A new client begins its first round only after five seconds.
func listenToAll(s *server, c config_client.IConfigClient, ids []string) (all []*seen, err error) {
	all = make([]*seen, len(ids))
	for i, id := range ids {
		if all[i], err = listen(c, id); err != nil {
			return nil, err
		}
	}
	for _, id := range ids {
		if err := poll(patience, func() error {
			if asked, err := s.isListenedFor(id, group); asked || err != nil {
				return err
			}
			return fmt.Errorf("the server does not know who listens for %s", id)
		}); err != nil {
			return nil, err
		}
	}
	return all, nil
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
	c, err := connect(k.s, "") // a new one; see listenToAll
	if err != nil {
		return err
	}
	defer c.CloseClient()
	s, err := listen(c, "gray")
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
func restart(sig syscall.Signal) error {
	srv, err := newLoggedServer("")
	if err != nil {
		return err
	}
	defer srv.close()
	c, err := connect(srv, "")
	if err != nil {
		return err
	}
	defer c.CloseClient()
	id := fmt.Sprintf("restart.%d", sig)
	publish := func(content string) error {
		return srv.publish(form("dataId", id, "group", group, "content", content))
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
	if err := srv.restart(sig); err != nil {
		return err
	}
	// Publish before the client has reconnected. It must receive this change when it registers its listener
	// again.
	if err := publish("meanwhile"); err != nil {
		return err
	}
	if err := srv.awaitChange(s, id, "meanwhile"); err != nil {
		return err
	}
	if err := publish("after"); err != nil {
		return err
	}
	return srv.awaitChange(s, id, "after")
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
	time.Sleep(500 * time.Millisecond) // not a wait: the client fails to log in
	if err := s.start(); err != nil {
		return err
	}
	time.Sleep(time.Minute) // not a wait: the idle time
	if err := s.publish(form("dataId", "idle", "group", group, "content", "awake")); err != nil {
		return err
	}
	return told.until("awake", patience)
}
