package services

import (
	"cmp"
	"strings"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/activity"
)

// shortNames returns a name for each service of an entry and of its instances. For a Dubbo interface such as
// providers:com.example.StockService:1.0:, that is StockService, unless another of the services would have the same name.
func shortNames(e entry) map[naming.Key]string {
	names := make(map[naming.Key]string, len(e.Provides))
	for _, k := range e.Provides {
		names[k] = k.Name
	}
	var last []ops.Registration
	for _, i := range e.Fleet {
		for n := range i.Services {
			if k := &i.Services[n].Key; n >= len(last) || last[n].Key != *k { // most instances have the same services
				names[*k] = k.Name
			}
		}
		last = i.Services
	}
	owner := make(map[string]string) // the full name for each short one, or "" if several share it
	for k := range names {
		short := interfaceName(k.Name)
		if full, isTaken := owner[short]; isTaken && full != k.Name {
			owner[short] = ""
		} else {
			owner[short] = k.Name
		}
	}
	for k := range names {
		if short := interfaceName(k.Name); owner[short] != "" {
			names[k] = short
		}
	}
	return names
}

// interfaceName returns the name of a Dubbo interface without its package, version and group. It leaves other names as they are.
func interfaceName(service string) string {
	rest, isInterface := strings.CutPrefix(service, "providers:")
	if !isInterface {
		return service
	}
	name, _, _ := strings.Cut(rest, ":")
	return cmp.Or(name[strings.LastIndexByte(name, '.')+1:], service)
}

// shortenServices gives the services in rows of the activity the names that they have on the rest of the page.
func shortenServices(rows []activity.Row, names map[naming.Key]string) {
	for k, short := range names {
		for n := range rows {
			if r := &rows[n]; short != k.Name {
				r.Name, r.Summary = strings.ReplaceAll(r.Name, k.Name, short), strings.ReplaceAll(r.Summary, k.Name, short)
			}
		}
	}
}
