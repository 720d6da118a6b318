package v3

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// keyOf validates the names in a request and returns the key of its configuration.
func keyOf(p *nacos.Params) (config.Key, error) {
	if err := check(p); err != nil {
		return config.Key{}, err
	}
	if err := p.RequireFields("String", "groupName", "dataId"); err != nil {
		return config.Key{}, err
	}
	ns := p.Text("namespaceId")
	return config.Key{Namespace: nacos.Namespace(ns), Group: p.Text("groupName"), DataID: p.Text("dataId")}, nil
}

// page returns the number and size of a page. Both must be positive.
func page(p *nacos.Params) (no, size int, err error) {
	if no, err = positiveParam(p, "pageNo", 1); err != nil {
		return 0, 0, err
	}
	size, err = positiveParam(p, "pageSize", 100)
	return no, size, err
}

func positiveParam(p *nacos.Params, name string, fallback int) (int, error) {
	text, ok := p.Get(name)
	if !ok || text == "" {
		return fallback, nil
	}
	n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 32)
	switch {
	case err != nil:
		return 0, notNumber(name, text)
	case n < 1:
		return 0, nacos.Refuse(400, nacos.ParameterInvalid, fmt.Sprintf("Required parameter '%s' should be positive integer, current is %d", name, n))
	}
	return int(n), nil
}

func notNumber(name, text string) error {
	return nacos.Refuse(400, nacos.ParameterInvalid, fmt.Sprintf("Parameter '%s' is no number: %s", name, text))
}

// number returns a required integer parameter.
func number(p *nacos.Params, name string) (int64, error) {
	text, ok := p.Get(name)
	if !ok || text == "" {
		return 0, nacos.MissingArgument(name, "Long")
	}
	n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	if err != nil {
		return 0, notNumber(name, text)
	}
	return n, nil
}

// numbers returns a comma-separated list of integers. If the parameter is missing, exists is false.
func numbers(p *nacos.Params, name string) (list []int64, exists bool, err error) {
	text, exists := p.Get(name)
	list, bad := nacos.IDs(text)
	if bad != "" {
		return nil, exists, notNumber(name, bad)
	}
	return list, exists, nil
}

// boolParam returns a boolean parameter, parsed like Java's parseBoolean.
func boolParam(p *nacos.Params, name string) bool {
	v, _ := p.View(name)
	return strings.EqualFold(strings.TrimSpace(v), "true")
}

// notFound returns the error for a missing resource.
func notFound(format string, args ...any) error { return fault.New(fault.NotFound, format, args...) }
