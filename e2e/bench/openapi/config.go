package openapi

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/valyala/fasthttp"
)

// Group is the group of all configurations and services that the benchmark creates.
const Group = "DEFAULT_GROUP"

const probeWait = 3 * time.Second

var publishEndpoints = map[Version]endpoint{
	V1: {"POST", "/v1/cs/configs"},
	V2: {"POST", "/v2/cs/config"},
	V3: {"POST", "/v3/admin/cs/config"},
}

var removeEndpoints = map[Version]endpoint{
	V1: {"DELETE", "/v1/cs/configs"},
	V2: {"DELETE", "/v2/cs/config"},
	V3: {"DELETE", "/v3/admin/cs/config"},
}

var getEndpoints = map[Version]endpoint{
	V1: {"GET", "/v1/cs/configs"},
	V2: {"GET", "/v2/cs/config"},
	V3: {"GET", "/v3/client/cs/config"},
}

var searchEndpoints = map[Version]endpoint{
	V1: {"GET", "/v1/cs/configs"},
	V3: {"GET", "/v3/admin/cs/config/list"},
}

// PublishVersion returns the API version for publishing.
func (c *Client) PublishVersion() (Version, error) {
	return c.probe("publish", &c.apis.publish, allVersions, func(v Version) error {
		id := probeID()
		if err := c.Publish(v, id, "probe"); err != nil {
			return err
		}
		return c.Remove(v, id)
	})
}

// GetVersion returns the API version for reading. It tries only the candidates, or all versions if there are none.
func (c *Client) GetVersion(candidates ...Version) (Version, error) {
	publish, err := c.PublishVersion()
	if err != nil {
		return "", err
	}
	if len(candidates) == 0 {
		candidates = allVersions
	}
	id := probeID()
	if err := c.Publish(publish, id, id); err != nil {
		return "", err
	}
	defer func() { _ = c.Remove(publish, id) }()
	return c.probe("get", &c.apis.get, candidates, func(v Version) error {
		return c.awaitProbe(v, id)
	})
}

// awaitProbe reads the configuration until the response has its content. Nacos returns 404 for a moment after a publish.
func (c *Client) awaitProbe(v Version, id string) error {
	deadline := time.Now().Add(probeWait)
	for {
		got, err := c.Get(v, id)
		if err == nil && got == id {
			return nil
		}
		if err == nil {
			err = fmt.Errorf("%s: read %q instead of %q", v, got, id)
		}
		var refused *StatusError
		final := errors.As(err, &refused) && refused.Status != fasthttp.StatusNotFound && refused.Status != fasthttp.StatusOK
		if final || time.Now().After(deadline) {
			return err
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func probeID() string { return "bench-probe-" + strconv.FormatInt(time.Now().UnixNano(), 36) }

// Publish publishes a configuration.
func (c *Client) Publish(v Version, id, content string) error {
	return c.do(publishEndpoints[v], func(args *fasthttp.Args) {
		configArgs(args, v, id)
		args.Set("content", content)
	}, func(status int, body []byte) error {
		if v == V1 {
			return expectText(status, body, "true")
		}
		return expectData(status, body, true)
	})
}

// Remove deletes a configuration.
func (c *Client) Remove(v Version, id string) error {
	return c.do(removeEndpoints[v], func(args *fasthttp.Args) {
		configArgs(args, v, id)
	}, func(status int, body []byte) error {
		if v == V1 {
			return expectText(status, body, "true")
		}
		return expectData(status, body, true)
	})
}

// Get returns the content of a configuration.
func (c *Client) Get(v Version, id string) (string, error) {
	var content string
	err := c.do(getEndpoints[v], func(args *fasthttp.Args) {
		configArgs(args, v, id)
	}, func(status int, body []byte) (err error) {
		content, err = c.contentOf(v, status, body)
		return err
	})
	return content, err
}

// configData is the data of a v3 read.
type configData struct {
	Content string `json:"content"`
}

func (c *Client) contentOf(v Version, status int, body []byte) (string, error) {
	switch v {
	case V1:
		if status != fasthttp.StatusOK {
			return "", unexpected(status, body)
		}
		return string(body), nil
	case V2:
		return decodeData[string](status, body)
	default:
		res, err := c.configs.Decode(body)
		if status != fasthttp.StatusOK || err != nil || !res.succeeded() {
			return "", unexpected(status, body)
		}
		return res.Data.Content, nil
	}
}

// configArgs sets the parameters that identify a configuration in this API version.
func configArgs(args *fasthttp.Args, v Version, id string) {
	args.Set("dataId", id)
	if v == V3 {
		args.Set("groupName", Group)
	} else {
		args.Set("group", Group)
	}
}
