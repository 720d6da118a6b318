package search

import (
	"iter"
	"strings"
	"unique"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/config"
)

// AppOf returns the application that a configuration belongs to: its attribute or, without one, the Stem of its data ID.
// It is "" for the records of frameworks. `it` may be nil.
func AppOf(k config.Key, it *config.Item) (app string, isAttribute bool) {
	switch {
	case apprecords.Is(k):
		return "", false
	case it != nil && it.Formal != nil && it.Formal.AppName != "":
		return it.Formal.AppName, true
	}
	return Stem(k.DataID), false
}

// Stem returns a data ID without its stage and extension: orders for orders-prod.yml.
func Stem(dataID string) string {
	name, _ := stages.Split(dataID)
	return withoutExtension(name)
}

func withoutExtension(name string) string {
	if dot := strings.LastIndexByte(name, '.'); dot > 0 {
		return name[:dot]
	}
	return name
}

// The values of a row in the order ByApp.
const (
	appByAttribute = iota
	appByName
)

func appRow(k config.Key, it *config.Item) row {
	app, isAttribute := AppOf(k, it)
	r := row{key: k, app: unique.Make(app), value: appByName}
	if isAttribute {
		r.value = appByAttribute
	}
	return r
}

// FilesOf returns the configurations that belong to an application according to AppOf, ordered by namespace. If `app`
// ends with a stage's name, as shop-online does, they are followed by files such as shop-online.yml, which AppOf assigns
// to the application shop. The cost doesn't depend on the total number of configurations.
func (x *Index) FilesOf(app string) iter.Seq[config.Key] {
	return func(yield func(config.Key) bool) {
		for r := range x.rowsOf(app) {
			if !yield(r.key) {
				return
			}
		}
		stem, word := stages.Split(app + ".")
		if word == "" {
			return
		}
		for r := range x.rowsOf(strings.TrimSuffix(stem, ".")) {
			if r.value == appByName && withoutExtension(r.key.DataID) == app && !yield(r.key) {
				return
			}
		}
	}
}

func (x *Index) rowsOf(app string) iter.Seq[*row] {
	return func(yield func(*row) bool) {
		list := x.orders[ByApp].sorted()
		for next := 0; next < list.len() && app != ""; {
			ns := list.at(next).key.Namespace
			next = list.search(func(r *row) bool { return r.key.Namespace > ns })
			first := list.search(func(r *row) bool { return r.key.Namespace > ns || r.key.Namespace == ns && r.app.Value() >= app })
			for i := first; i < next && list.at(i).app.Value() == app; i++ {
				if !yield(list.at(i)) {
					return
				}
			}
		}
	}
}

// Apps returns the applications that the configurations of a namespace ("" for all) have as an attribute. If `keep` isn't
// nil, only those count that it accepts.
func (x *Index) Apps(namespace string, keep func(config.Key) bool) map[string]bool {
	apps := make(map[string]bool)
	list := x.orders[ByApp].sorted()
	in := span{0, list.len()}
	if namespace != "" {
		in.from = list.search(func(r *row) bool { return r.key.Namespace >= namespace })
		in.to = list.search(func(r *row) bool { return r.key.Namespace > namespace })
	}
	var last unique.Handle[string]
	for _, block := range list.part(in.from, in.to) {
		for i := range block {
			r := &block[i]
			if r.value == appByAttribute && r.app != last && (keep == nil || keep(r.key)) {
				last = r.app
				apps[last.Value()] = true
			}
		}
	}
	return apps
}
