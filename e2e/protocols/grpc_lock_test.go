package protocols

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/lock"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

func lockSetup(app string) map[string]any {
	return map[string]any{"clientVersion": "Nacos-Java-Client:v3.1.1", "labels": map[string]any{"source": "sdk", "module": "lock", "AppName": app}, "abilityTable": map[string]any{}}
}

func TestLockOperations(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	ctx, cancel := context.WithTimeout(t.Context(), await.Limit)
	defer cancel()
	var clients []*rpctest.Client
	for _, app := range []string{"shop", "unknown"} {
		c, err := rpctest.Dial(ctx, s.GRPC, rpctest.Options{Setup: lockSetup(app)})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		clients = append(clients, c)
	}
	const (
		yes, no = `{"resultCode":200,"errorCode":0,"result":true,"success":true}`, `{"resultCode":200,"errorCode":0,"result":false,"success":true}`
		failed  = `"success":false,"result":false}`
	)
	lockOf := func(more string) string { return `{"key":"a","lockType":"NACOS_LOCK"` + more + `}` }
	for _, tt := range []struct {
		name            string
		client          int
		operation, lock string
		want            string // expected suffix of the response
		lease           time.Duration
		by              string
	}{
		{"a free lock can't be released", 0, "RELEASE", lockOf(""), no, 0, ""},
		{"a free lock is acquired", 0, "ACQUIRE", lockOf(`,"expiredTime":60000,"params":{"x":1}`), yes, time.Minute, "shop"},
		{"nobody else gets it", 1, "ACQUIRE", lockOf(`,"expiredTime":60000`), no, time.Minute, "shop"},
		{"another owner cannot renew it", 1, "RENEW", lockOf(`,"expiredTime":1`), no, time.Minute, "shop"},
		{"its holder does", 0, "RENEW", lockOf(`,"expiredTime":60000`), yes, time.Minute, "shop"},
		{"SDK 3.3 cancels each failed attempt", 1, "CANCEL_WAIT", lockOf(`,"owner":null`), yes, time.Minute, "shop"},
		{"its holder doesn't get it again", 0, "ACQUIRE", lockOf(`,"expiredTime":60000`), no, time.Minute, "shop"},
		{"anybody releases it", 1, "RELEASE", lockOf(`,"expiredTime":-1`), yes, 0, ""},
		{"without a time it is held for 30 s, by an SDK that names no application", 1, "ACQUIRE", lockOf(`,"expiredTime":-1`), yes, 30 * time.Second, "Nacos-Java-Client:v3.1.1"},
		{"it is released", 1, "RELEASE", lockOf(""), yes, 0, ""},
		{"half an hour is the most", 1, "ACQUIRE", lockOf(`,"expiredTime":9223372036854775807`), yes, 30 * time.Minute, "Nacos-Java-Client:v3.1.1"},
		{"it is released again", 1, "RELEASE", lockOf(""), yes, 0, ""},
		{"an operation that is none", 0, "EXPIRE", lockOf(`,"expiredTime":1`), `"errorCode":0,"message":"There is no Handler of such operations!",` + failed, 0, ""},
		{"one that nobody knows", 0, "acquire", lockOf(`,"expiredTime":1`), `"errorCode":502,"message":"errCode: 101, errMsg: Nacos deserialize failed.  ","success":false}`, 0, ""},
		{"a type that is none", 0, "ACQUIRE", `{"key":"a","expiredTime":1,"lockType":"OTHER"}`, `"errorCode":0,"message":"lockType: OTHER is not exist.",` + failed, 0, ""},
		{"no type", 0, "ACQUIRE", `{"key":"a","expiredTime":1}`, `"message":"lockType or lockKey is null.",` + failed, 0, ""},
		{"no key", 0, "ACQUIRE", `{"lockType":"NACOS_LOCK","expiredTime":1}`, `"message":"lockType or lockKey is null.",` + failed, 0, ""},
		{"a key that can't be", 0, "ACQUIRE", `{"key":" ","lockType":"NACOS_LOCK","expiredTime":1}`, `"message":"the lock key is required",` + failed, 0, ""},
		{"no time", 0, "ACQUIRE", lockOf(""), `"errorCode":500,"message":"expiredTime is required","success":false}`, 0, ""},
		{"no lock", 0, "ACQUIRE", "null", `"errorCode":500,"message":"lockInstance is required","success":false}`, 0, ""},
	} {
		m, err := clients[tt.client].CallWith(ctx, "LockOperationRequest", nil, []byte(`{"lockInstance":`+tt.lock+`,"lockOperationEnum":"`+tt.operation+`"}`))
		if err != nil {
			t.Fatalf("%s: %v", tt.name, err)
		}
		if !strings.HasSuffix(string(m.Body), tt.want) {
			t.Errorf("%s: answered %s, want %s", tt.name, m, tt.want)
		}
		l, held := s.Locks().Get("a")
		if held != (tt.lease > 0) {
			t.Errorf("%s: held is %v", tt.name, held)
		} else if held && (l.LeaseMs != tt.lease.Milliseconds() || l.Client != tt.by || l.Owner != "") {
			t.Errorf("%s: held as %+v", tt.name, *l.Lock)
		}
	}

	// SDK clients can't release a lock that has an owner.
	if _, err := s.Locks().Acquire(ctx, journal.Actor{}, lock.Request{Key: "a", Owner: "w1", Lease: time.Minute}); err != nil {
		t.Fatal(err)
	}
	m, err := clients[0].Call(ctx, "LockOperationRequest", map[string]any{"lockInstance": map[string]any{"key": "a", "lockType": "NACOS_LOCK"}, "lockOperationEnum": "RELEASE"})
	if _, held := s.Locks().Get("a"); err != nil || fmt.Sprint(m.Field("result")) != "false" || !held {
		t.Errorf("answered %s, %v; held is %v", m, err, held)
	}
}

func TestOwnedLocksAndWaiting(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	pushes := make(chan rpctest.Message, 1)
	holder := dial(t, s.GRPC, rpctest.Options{Setup: lockSetup("shop")})
	waiter := dial(t, s.GRPC, rpctest.Options{Setup: lockSetup("shop"), Push: func(m rpctest.Message) bool {
		if m.Type == "LockNotificationRequest" && len(pushes) == 0 {
			pushes <- m
		}
		return true
	}})
	expect := func(c *rpctest.Client, operation, fields, want string) {
		t.Helper()
		m := call(t, c, "LockOperationRequest", []byte(`{"lockInstance":{"key":"a","expiredTime":600000,`+fields+`},"lockOperationEnum":"`+operation+`"}`))
		if !strings.Contains(string(m.Body), `"lockResult":{"success":`+want) {
			t.Fatalf("%s %s: got %s, want %s", operation, fields, m, want)
		}
	}
	const first, second = `"lockType":"REENTRANT","owner":"c:1"`, `"lockType":"NON_REENTRANT","owner":"d:1","waitTime":600000`
	expect(holder, "ACQUIRE", first, `true,"reentrantCount":1`)
	expect(holder, "ACQUIRE", first, `true,"reentrantCount":2`)
	expect(holder, "RENEW", first, `true`)
	expect(waiter, "RENEW", second, `false`)
	expect(waiter, "RELEASE", second, `false,"reentrantCount":0,"waitPosition":-1,"waiting":false,"errorMessage":"lock a is not held by d:1"`)
	expect(waiter, "ACQUIRE", `"lockType":"REENTRANT"`, `false,"reentrantCount":0,"waitPosition":-1`)
	expect(holder, "ACQUIRE", second, `false,"reentrantCount":0,"waitPosition":0`)
	expect(holder, "CANCEL_WAIT", second, `true`)
	expect(waiter, "ACQUIRE", second, `false,"reentrantCount":0,"waitPosition":0`)
	expect(holder, "RELEASE", first, `true,"reentrantCount":1`)
	expect(holder, "RELEASE", first, `true,"reentrantCount":0`)
	if m := await.Receive(t, "the notification", pushes); !strings.Contains(string(m.Body), `"lockKey":"a","lockType":"NON_REENTRANT","owner":"d:1","notificationType":"AVAILABLE"`) {
		t.Errorf("pushed %s", m)
	}
	expect(waiter, "ACQUIRE", second, `true,"reentrantCount":1`)

	// A closed connection leaves the queue, but keeps its lock.
	expect(waiter, "ACQUIRE", second, `false,"reentrantCount":0,"waitPosition":0`)
	waiter.Close()
	await.True(t, "the client has left the queue", func() bool { return s.Locks().Waiting() == 0 })
	expect(holder, "ACQUIRE", first, `false`)
}

func TestReleasingAnotherUsersLockRequiresPermission(t *testing.T) {
	t.Parallel()
	s := startAuthServer(t)
	by := auth.Actor{User: "nacos"}
	if err := s.Users().Accounts.AddUser(t.Context(), by, "stock", password, "stocks"); err != nil {
		t.Fatal(err)
	}
	clients := map[string]*rpctest.Client{}
	for _, user := range []string{"shop", "stock"} {
		clients[user] = dial(t, s.GRPC, rpctest.Options{Setup: lockSetup(user)})
	}
	for _, tt := range []struct {
		user, operation string
		permitted       bool // has write permission for the lock
		code            int
		result          string
		held            bool
	}{
		{"shop", "ACQUIRE", false, 0, "true", true},
		{"stock", "RELEASE", false, 403, "", true},
		{"shop", "RELEASE", false, 0, "true", false},
		{"stock", "RELEASE", false, 0, "false", false}, // the lock is already free
		{"shop", "ACQUIRE", false, 0, "true", true},
		{"stock", "RELEASE", true, 0, "true", false},
	} {
		if tt.permitted {
			if _, err := s.Users().Accounts.Permit(t.Context(), by, false, auth.Permission{Role: "stocks", Resource: "*:*:lock/a", Action: auth.Write}); err != nil {
				t.Fatal(err)
			}
		}
		m := callAs(t, clients[tt.user], tt.user, password, "LockOperationRequest", []byte(`{"lockInstance":{"key":"a","lockType":"NACOS_LOCK","expiredTime":60000},"lockOperationEnum":"`+tt.operation+`"}`))
		if m.Int("errorCode") != tt.code || tt.result != "" && fmt.Sprint(m.Field("result")) != tt.result {
			t.Errorf("%s by %s is answered with %s", tt.operation, tt.user, m)
		}
		if _, held := s.Locks().Get("a"); held != tt.held {
			t.Errorf("after %s by %s it is held: %t", tt.operation, tt.user, held)
		}
	}
}
