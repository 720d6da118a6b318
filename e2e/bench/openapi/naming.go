package openapi

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"time"

	"github.com/valyala/fasthttp"
)

// beatOK is the code in the response to a v1 heartbeat of a known instance.
const beatOK = 10200

type beatResponse struct {
	Code int `json:"code"`
}

var registerEndpoints = map[Version]endpoint{
	V1: {"POST", "/v1/ns/instance"},
	V2: {"POST", "/v2/ns/instance"},
	V3: {"POST", "/v3/client/ns/instance"},
}

var deregisterEndpoints = map[Version]endpoint{
	V1: {"DELETE", "/v1/ns/instance"},
	V2: {"DELETE", "/v2/ns/instance"},
	V3: {"DELETE", "/v3/client/ns/instance"},
}

var beatEndpoints = map[Version]endpoint{
	V1: {"PUT", "/v1/ns/instance/beat"},
	V3: {"POST", "/v3/client/ns/instance"},
}

var listEndpoints = map[Version]endpoint{
	V1: {"GET", "/v1/ns/instance/list"},
	V2: {"GET", "/v2/ns/instance/list"},
	V3: {"GET", "/v3/client/ns/instance/list"},
}

// Instance is an ephemeral instance of a service.
type Instance struct {
	Service string
	IP      string
	Port    int
	Tag     string // stored in the metadata, so that each registration is a change
}

// NamingVersion returns the API version for registering and listing instances.
func (c *Client) NamingVersion() (Version, error) {
	return c.probe("naming", &c.apis.register, allVersions, func(v Version) error {
		probe := probeInstance()
		if err := c.Register(v, probe); err != nil {
			return err
		}
		return c.Deregister(v, probe)
	})
}

// BeatVersion returns the API version for heartbeats.
func (c *Client) BeatVersion() (Version, error) {
	naming, err := c.NamingVersion()
	if err != nil {
		return "", err
	}
	probe := probeInstance()
	if err := c.Register(naming, probe); err != nil {
		return "", err
	}
	defer func() { _ = c.Deregister(naming, probe) }()
	return c.probe("beat", &c.apis.beat, []Version{V1, V3}, func(v Version) error {
		return c.Beat(v, probe)
	})
}

func probeInstance() Instance { return Instance{Service: probeID(), IP: "10.0.0.1", Port: 80} }

// Register registers an instance.
func (c *Client) Register(v Version, in Instance) error {
	return c.do(registerEndpoints[v], func(args *fasthttp.Args) {
		instanceArgs(args, in)
		if in.Tag != "" {
			args.Set("metadata", `{"tag":"`+in.Tag+`"}`)
		}
	}, expectOK(v))
}

// Deregister deregisters an instance.
func (c *Client) Deregister(v Version, in Instance) error {
	return c.do(deregisterEndpoints[v], func(args *fasthttp.Args) { instanceArgs(args, in) }, expectOK(v))
}

func expectOK(v Version) func(int, []byte) error {
	return func(status int, body []byte) error {
		if v == V1 {
			return expectText(status, body, "ok")
		}
		return expectData(status, body, "ok")
	}
}

// Beat sends a heartbeat of a registered instance.
func (c *Client) Beat(v Version, in Instance) error {
	return c.do(beatEndpoints[v], func(args *fasthttp.Args) {
		instanceArgs(args, in)
		if v == V1 {
			args.Set("beat", beatInfo(in))
		} else {
			args.Set("heartBeat", "true")
		}
	}, func(status int, body []byte) error {
		if v != V1 {
			return expectData(status, body, "ok")
		}
		if res, err := c.beats.Decode(body); status != fasthttp.StatusOK || err != nil || res.Code != beatOK {
			return unexpected(status, body)
		}
		return nil
	})
}

func beatInfo(in Instance) string {
	return `{"serviceName":"` + Group + "@@" + in.Service + `","ip":"` + in.IP + `","port":` + strconv.Itoa(in.Port) +
		`,"cluster":"DEFAULT","weight":1.0,"metadata":{},"scheduled":true}`
}

// List returns the addresses (ip:port) of the instances of a service.
func (c *Client) List(v Version, service string) (addrs []string, err error) {
	err = c.list(v, service, func(status int, body []byte) error {
		hosts, err := hostsOf(v, status, body)
		for _, h := range hosts {
			addrs = append(addrs, h.IP+":"+strconv.Itoa(h.Port))
		}
		return err
	})
	return addrs, err
}

// ListCount checks the number of instances of a service without decoding the response.
func (c *Client) ListCount(v Version, service string, want int) error {
	return c.list(v, service, func(status int, body []byte) error {
		if got := bytes.Count(body, []byte(`"ip":`)); status != fasthttp.StatusOK || got != want {
			return fmt.Errorf("%d instances instead of %d: %w", got, want, unexpected(status, body))
		}
		return nil
	})
}

func (c *Client) list(v Version, service string, check func(int, []byte) error) error {
	return c.do(listEndpoints[v], func(args *fasthttp.Args) {
		args.Set("serviceName", service)
		args.Set("groupName", Group)
	}, check)
}

type host struct {
	IP   string `json:"ip"`
	Port int    `json:"port"`
}

func hostsOf(v Version, status int, body []byte) ([]host, error) {
	if v == V3 {
		return decodeData[[]host](status, body)
	}
	type service struct {
		Hosts []host `json:"hosts"`
	}
	if v == V2 {
		s, err := decodeData[service](status, body)
		return s.Hosts, err
	}
	var s service
	if status != fasthttp.StatusOK || json.Unmarshal(body, &s) != nil {
		return nil, unexpected(status, body)
	}
	return s.Hosts, nil
}

func instanceArgs(args *fasthttp.Args, in Instance) {
	args.Set("serviceName", in.Service)
	args.Set("groupName", Group)
	args.Set("ip", in.IP)
	args.Set("port", strconv.Itoa(in.Port))
	args.Set("ephemeral", "true")
}

// KeepAlive sends heartbeats of the instances until stop is closed.
func (c *Client) KeepAlive(v Version, instances []Instance, every time.Duration, stop <-chan struct{}) {
	ticker := time.NewTicker(every)
	defer ticker.Stop()
	for {
		select {
		case <-stop:
			return
		case <-ticker.C:
			for _, in := range instances {
				_ = c.Beat(v, in)
			}
		}
	}
}
