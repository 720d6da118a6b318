package nacre

import (
	"reflect"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// callIn calls the handler of a request for the namespace ns. If ns is unknown, a read that finds nothing fails, and
// so does a write that would create it. All other responses have a warning. Reads can still find something, because the history,
// clients and requests for approval outlive a namespace.
func callIn(c *fiber.Ctx, ns namespace.Match, o *endpoint, in any) (any, error) {
	if ns.Shadowed != "" {
		warnUnknown(c, ns)
	}
	if _, isList := in.(*targetsIn); !ns.Unknown || isList {
		return o.Call(c, in)
	}
	read := c.Method() == fiber.MethodGet
	if ns.Nearest != "" && resource.CheckNamespace(ns.ID) != nil && !read {
		return nil, fault.New(fault.Invalid, "%s", ns.Problem())
	}
	warnUnknown(c, ns)
	out, err := o.Call(c, in)
	if fault.KindOf(err) == fault.NotFound && fault.CodeOf(err) != namespace.CodeAbsent {
		return nil, fault.Wrap(fault.NotFound, err, "%s: %s", fault.TextOf(err), ns.Problem()).WithCode(ns.Code())
	}
	if err != nil || out == nil {
		return nil, err
	}
	answer := reflect.Indirect(reflect.ValueOf(out).Elem())
	if answer.Kind() != reflect.Struct {
		return out, nil
	}
	if read && isEmptyList(answer) && !isPermissionTest(c, o) {
		return nil, unknownNamespace(ns)
	}
	if f := answer.FieldByName("Warning"); f.Kind() == reflect.String && f.String() == "" {
		f.SetString(ns.Problem())
	}
	return out, nil
}

func isEmptyList(answer reflect.Value) bool {
	total, versions := answer.FieldByName("Total"), answer.FieldByName("Versions")
	return total.IsValid() && total.IsZero() || versions.Kind() == reflect.Slice && versions.Len() == 0
}

// isPermissionTest reports whether a request is the count with which the command line tests its permission for an unknown
// namespace. The previous release's nacre import --create-namespace fails unless it succeeds.
func isPermissionTest(c *fiber.Ctx, o *endpoint) bool {
	return o.ID == "listConfigs" && c.Query("size") == "1" && c.Context().QueryArgs().Len() == 2
}

func unknownNamespace(ns namespace.Match) error {
	return fault.New(fault.NotFound, "%s", ns.Problem()).WithCode(ns.Code())
}

func warnUnknown(c *fiber.Ctx, ns namespace.Match) {
	c.Response().Header.Add(nacos.HeaderWarning, ns.Problem())
}

// resolveAll replaces the names in a list of namespaces with IDs. Unknown namespaces stay in the list, and get a warning.
// The operation decides whether it accepts them.
func (a *api) resolveAll(c *fiber.Ctx, list []string) error {
	const maxLength, maxWarnings = 1000, 5
	if len(list) > maxLength {
		return fault.New(fault.Invalid, "the list has %d namespaces, at most %d are allowed", len(list), maxLength)
	}
	warnings := 0
	for i, text := range list {
		if strings.TrimSpace(text) == "" || strings.Contains(text, "*") {
			continue
		}
		ns, err := a.FindNamespace(c, text)
		if err != nil {
			return err
		}
		if list[i] = ns.ID; ns.Problem() != "" && warnings < maxWarnings {
			warnUnknown(c, ns)
			warnings++
		}
	}
	return nil
}
