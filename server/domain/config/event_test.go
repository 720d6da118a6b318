package config

import (
	"reflect"
	"testing"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
)

func TestEachChangeEmitsOneEvent(t *testing.T) {
	var told []Event
	var changed []string
	_, s := New(clock.System{}, Options{
		OnEvent: func(h Event) { told = append(told, h) },
		Changed: []func(Key, *Item, *Item){
			func(_ Key, _, after *Item) { changed = append(changed, "a:"+after.MD5For(canary.Client{})) },
			func(_ Key, _, after *Item) { changed = append(changed, "b:"+after.MD5For(canary.Client{})) },
		},
	})
	actor := &configpb.Actor{User: "alice", Ip: "10.0.0.1"}
	mustDecide(t, s, KindPublish, publishPB("one"))
	mustDecide(t, s, KindPublish, publishPB("one")) // same content: no change notification, but still an event
	mustDecide(t, s, KindPublish, publishPB("two", func(p *configpb.Publish) { p.CasMd5 = "wrong" }))
	mustDecide(t, s, KindPublish, publishPB("gray", func(p *configpb.Publish) {
		p.Gray = &configpb.Gray{Name: canary.GrayBeta, Type: canary.RuleBeta, Version: canary.RuleVersion, Expr: "10.0.0.9"}
	}))
	mustDecide(t, s, KindRemove, &configpb.Remove{Key: keyPB(testKey), Actor: actor, AtMs: 5})
	mustDecide(t, s, KindRemove, &configpb.Remove{Key: keyPB(testKey), Actor: actor, AtMs: 6})
	what := func(op, gray string, revision, index uint64) Event {
		return Event{Key: testKey, Op: op, Gray: gray, Revision: revision, Position: Position{Revision: revision, index: index}, User: "alice", IP: "10.0.0.1"}
	}
	want := []Event{
		what(OpInsert, "", 1, 0), what(OpUpdate, "", 2, 0), what(OpInsert, canary.GrayBeta, 3, 0),
		what(OpDelete, "", 4, 0), what(OpDelete, canary.GrayBeta, 4, 1),
	}
	for i := range told {
		told[i].AtMs, told[i].Position.digest = 0, 0
	}
	if !reflect.DeepEqual(told, want) {
		t.Errorf("told\n%+v, want\n%+v", told, want)
	}
	one := MD5([]byte("one"))
	if want := []string{"a:" + one, "b:" + one, "a:" + one, "b:" + one, "a:", "b:"}; !reflect.DeepEqual(changed, want) {
		t.Errorf("changed %q, want %q", changed, want)
	}
}
