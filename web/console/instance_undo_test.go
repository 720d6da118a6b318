package console_test

import "testing"

func TestUndoTakeOnlineRestoresDrain(t *testing.T) {
	t.Parallel()
	for _, do := range []string{"online", "clear", "offline"} {
		t.Run(do, func(t *testing.T) {
			s := signedIn(t)
			s.register("orders", "10.0.0.1", 80)
			of := serviceParams(ordersKey, "row", rowOfInstance("10.0.0.1", 80, "DEFAULT"), "do", "drain", "over", "3600", "wait", "60")
			s.follow(s.post("/console/service/instances", of)).is(200, "10.0.0.1:80 Draining")
			id := s.visibleInstance(ordersKey, "10.0.0.1").Of()
			was := s.Naming().State().Override(ordersKey, id).Drain
			commitMs := s.clock.Now().UnixMilli() - was.FromMs // the node times the drain from its commit
			of = serviceParams(ordersKey, "row", of.Get("row"), "do", do)
			s.undo(s.follow(s.post("/console/service/instances", of)))
			o := s.Naming().State().Override(ordersKey, id)
			if o == nil || o.Enabled != nil || o.Drain.UntilMs-o.Drain.FromMs != was.UntilMs-was.FromMs || o.Drain.OfflineMs-o.Drain.UntilMs != was.OfflineMs-was.UntilMs {
				t.Fatalf("%+v lies there, want the drain %+v", o, was)
			}
			if late := o.Drain.FromMs - was.FromMs; late < -1000 || late > commitMs+1000 {
				t.Errorf("the drain began %d ms later", late)
			}
		})
	}
	t.Run("that is over", func(t *testing.T) {
		s := signedIn(t)
		s.register("orders", "10.0.0.1", 80)
		of := serviceParams(ordersKey, "row", rowOfInstance("10.0.0.1", 80, "DEFAULT"), "do", "drain", "over", "0", "wait", "0")
		s.follow(s.post("/console/service/instances", of))
		of = serviceParams(ordersKey, "row", of.Get("row"), "do", "online")
		page := s.follow(s.post("/console/service/instances", of))
		if s.visibleInstance(ordersKey, "10.0.0.1") == nil {
			t.Fatal("not online")
		}
		s.undo(page)
		if s.visibleInstance(ordersKey, "10.0.0.1") != nil {
			t.Error("the drain was brought back, and clients still find the instance")
		}
	})
}

func TestIPv6InstanceIsFoundByDisplayedAddress(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.register("orders", "fd00::1", 80)
	for _, text := range []string{"[fd00::1]:80", "fd00::1", "fd00"} {
		s.get(pageOf("/console/service", serviceParams(ordersKey, "text", text))).is(200, "[fd00::1]:80 Online")
	}
	k := ordersKey
	k.Name = "bills"
	s.register("bills", "[fd00::2]", 80)
	s.get(pageOf("/console/service", serviceParams(k))).is(200, "[fd00::2]:80").hides("[[")
}

func TestUndoRemovalRestoresInstance(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.register("db", "127.0.0.1", 30899, "ephemeral", "false", "healthy", "false")
	k := ordersKey
	k.Name = "db"
	was := *s.visibleInstance(k, "127.0.0.1")
	at := pageOf("/console/instance", serviceParams(k, "ip", "127.0.0.1", "port", "30899", "cluster", "DEFAULT"))
	page := s.follow(s.submit(at, "/console/instance/remove"))
	if s.visibleInstance(k, "127.0.0.1") != nil {
		t.Fatal("still there")
	}
	s.undo(page)
	is := *s.visibleInstance(k, "127.0.0.1")
	if a, b := string(was.AppendID(nil, k)), string(is.AppendID(nil, k)); a == "" || a != b || was.Healthy != is.Healthy {
		t.Errorf("it was %q, healthy %t, and is %q, healthy %t", a, was.Healthy, b, is.Healthy)
	}
}
