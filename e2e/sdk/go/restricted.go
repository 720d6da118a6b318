package main

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/nacos-group/nacos-sdk-go/v2/clients"
	"github.com/nacos-group/nacos-sdk-go/v2/common/constant"
	"github.com/nacos-group/nacos-sdk-go/v2/vo"
)

// restricted checks a user who may read the whole default namespace, but may change only configurations of
// DEFAULT_GROUP whose names begin with own-.
func (k *checks) restricted() error {
	const name, role, secret = "reader", "readers", "may read & not write"
	for _, one := range []struct {
		path string
		form []string
	}{
		{"user", []string{"username", name, "password", secret}},
		{"role", []string{"role", role, "username", name}},
		{"permission", []string{"role", role, "resource", "public:*:*", "action", "r"}},
		{"permission", []string{"role", role, "resource", "public:DEFAULT_GROUP:config/own-*", "action", "w"}},
	} {
		if res, body, err := k.s.ask(http.MethodPost, "/nacos/v3/auth/"+one.path, form(one.form...)); err != nil || res.StatusCode != http.StatusOK {
			return fmt.Errorf("adding a %s: %s (%w)", one.path, body, err)
		}
	}
	param := settingsOf(k.s.known(), k.s.dir, name, secret).Param()
	c, err := clients.NewConfigClient(param)
	if err != nil {
		return err
	}
	defer c.CloseClient()
	n, err := clients.NewNamingClient(param)
	if err != nil {
		return err
	}
	defer n.CloseClient()

	if err := k.publish("told-all", "one"); err != nil {
		return err
	}
	if err := k.expect(c, "told-all", "one"); err != nil {
		return err
	}
	told, err := listen(c, "told-all")
	if err != nil {
		return err
	}
	if err := k.publish("told-all", "two"); err != nil {
		return err
	}
	if err := told.until("two", patience); err != nil {
		return err
	}
	if ok, err := c.PublishConfig(vo.ConfigParam{DataId: "own-x", Group: constant.DEFAULT_GROUP, Content: "mine"}); err != nil || !ok {
		return fmt.Errorf("publishing an own one: %t %w", ok, err)
	}
	_, elsewhere := c.PublishConfig(vo.ConfigParam{DataId: "told-all", Group: group, Content: "mine"})
	_, removed := c.DeleteConfig(vo.ConfigParam{DataId: "told-all", Group: group})
	// The SDK doesn't return the reason.
	if ok, err := n.RegisterInstance(instance("restricted", "10.0.0.1", 80)); ok || err != nil {
		return fmt.Errorf("registering was answered with %t (%w)", ok, err)
	}
	return errors.Join(noRight("publishing elsewhere", elsewhere), noRight("removing", removed), k.expect(k.c, "told-all", "two"))
}

// noRight returns nil if err is Nacos' error for a missing permission.
func noRight(what string, err error) error {
	if err == nil || !strings.Contains(err.Error(), "authorization failed!") {
		return fmt.Errorf("%s was answered with %v", what, err)
	}
	return nil
}
