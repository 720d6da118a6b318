package console_test

import (
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

func TestOverviewLoadsWhileDatabaseHangs(t *testing.T) {
	db := mariadbtest.New(t)
	s := signedIn(t, servertest.OnMySQL(db.Database(t)))
	s.publish("public", "g", "kept", "x", "alice")
	s.get("/").is(200)
	db.Pause(t)
	defer db.Resume(t)
	s.later(2 * time.Minute) // expire the cached counts
	begun := time.Now()
	ends := make(chan time.Duration, 5)
	for range cap(ends) {
		go func() {
			s.get("/")
			ends <- time.Since(begun)
		}()
	}
	for range cap(ends) {
		if took := <-ends; took > 10*time.Second {
			t.Errorf("it took %s", took)
		}
	}
}

func TestConsoleShowsDatabaseAndOutage(t *testing.T) {
	db := mariadbtest.New(t)
	s := signedIn(t, servertest.OnMySQL(db.Database(t)))
	s.publish("public", "g", "kept", "x", "alice")
	s.get("/console/cluster").is(200, "Storage MySQL: nacre_1 at 127.0.0.1:", "Database Connected for")
	db.Kill(t)
	until := time.Now().Add(10 * time.Second)
	for !strings.Contains(s.get("/").body, "Down: the database nacre_1 at") {
		if time.Now().After(until) {
			t.Fatal("the page does not say that the database is gone")
		}
		time.Sleep(20 * time.Millisecond)
	}
	for path, shown := range map[string]string{"/": "kept", "/console/configs": "kept", "/console/clients": "", "/console/cluster": "No response for"} {
		if a := s.get(path).is(200, shown); !strings.Contains(a.body, "Down: the database nacre_1 at") {
			t.Errorf("%s does not say that the database is gone", path)
		}
	}
	if a := s.get("/?lang=zh-CN"); !strings.Contains(a.body, "不可用：") {
		t.Error("the page does not say it in Chinese")
	}
	if err := db.Start(); err != nil {
		t.Fatal(err)
	}
	for strings.Contains(s.get("/").body, "Down: ") {
		if time.Now().After(until.Add(20 * time.Second)) {
			t.Fatal("the page does not say that the database is back")
		}
		time.Sleep(20 * time.Millisecond)
	}
	s.publish("public", "g", "after", "x", "alice")
}
