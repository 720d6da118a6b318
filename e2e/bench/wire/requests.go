package wire

import "github.com/nacre-server/nacre/e2e/bench/openapi"

const (
	kindHealthCheck = "HealthCheckRequest"
	kindSubscribe   = "SubscribeServiceRequest"
)

// HealthCheck sends the heartbeat of a client.
func (c *Conn) HealthCheck() error { return c.check(c.client.newCall(kindHealthCheck, "internal")) }

// StartHealthCheck is like HealthCheck, but doesn't wait. It passes the result to the `done` callback, which must
// not block.
func (c *Conn) StartHealthCheck(done func(error)) {
	r := c.client.newCall(kindHealthCheck, "internal")
	r.onEnd = done
	c.start(r)
}

func (c *Conn) configCall(kind, id string) *call {
	return c.client.newCall(kind, "config").text("dataId", id).text("group", openapi.Group).text("tenant", "")
}

// Query returns the content of a configuration.
func (c *Conn) Query(id string) (string, error) {
	res, err := c.do(c.configCall("ConfigQueryRequest", id))
	if err != nil {
		return "", err
	}
	return res.Content, nil
}

// Publish publishes a configuration.
func (c *Conn) Publish(id, content string) error {
	r := c.configCall("ConfigPublishRequest", id)
	return c.check(r.text("content", content).raw(`,"casMd5":"","additionMap":{}`))
}

// Remove deletes a configuration.
func (c *Conn) Remove(id string) error { return c.check(c.configCall("ConfigRemoveRequest", id)) }

// Listen listens to configurations, and returns those whose MD5 is out of date. The caller must not modify them.
func (c *Conn) Listen(ids, md5s []string) (changed []ListenContext, err error) {
	r := c.client.newCall("ConfigBatchListenRequest", "config").raw(`,"listen":true,"configListenContexts":[`)
	for i, id := range ids {
		if i > 0 {
			r.raw(",")
		}
		r.raw(`{"tenant":""`).text("dataId", id).text("group", openapi.Group).text("md5", md5s[i]).raw("}")
	}
	res, err := c.do(r.raw("]"))
	if err != nil {
		return nil, err
	}
	return res.Changed, nil
}

func (c *Conn) serviceCall(kind, service string) *call {
	r := c.client.newCall(kind, "naming")
	return r.text("namespace", "public").text("serviceName", service).text("groupName", openapi.Group)
}

// Register registers an ephemeral instance.
func (c *Conn) Register(in openapi.Instance) error { return c.changeInstance("registerInstance", in) }

// Deregister deregisters an instance.
func (c *Conn) Deregister(in openapi.Instance) error {
	return c.changeInstance("deregisterInstance", in)
}

func (c *Conn) changeInstance(change string, in openapi.Instance) error {
	r := c.serviceCall("InstanceRequest", in.Service).text("type", change)
	r.raw(`,"instance":{"weight":1,"healthy":true,"enabled":true,"ephemeral":true,"clusterName":"DEFAULT"`)
	r.text("ip", in.IP).number("port", in.Port).text("serviceName", in.Service)
	return c.check(r.raw(`,"metadata":{"tag":`).quoted(in.Tag).raw("}}"))
}

// Instances returns the instances of a service. The caller must not modify them.
func (c *Conn) Instances(service string) ([]Instance, error) {
	r := c.serviceCall("ServiceQueryRequest", service)
	res, err := c.do(r.raw(`,"cluster":"","healthyOnly":false,"udpPort":0`))
	if err != nil {
		return nil, err
	}
	return res.Service.Hosts, nil
}

// Subscribe subscribes to a service.
func (c *Conn) Subscribe(service string) error {
	return c.check(c.serviceCall(kindSubscribe, service).raw(`,"subscribe":true,"clusters":""`))
}
