package nacre

import (
	"encoding/binary"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// targetsIn selects instances. All conditions must match.
type targetsIn struct {
	Namespaces  []string `query:"namespace" max:"100" doc:"namespace IDs or names (default: all)" example:"dev"`
	Groups      []string `query:"group" max:"100" doc:"only these groups" example:"DEFAULT_GROUP"`
	Services    []string `query:"service" max:"1000" doc:"only these services" example:"orders"`
	Clusters    []string `query:"cluster" max:"100" doc:"only these clusters" example:"DEFAULT"`
	Metadata    []string `query:"metadata" max:"20" doc:"only instances whose metadata matches all of these: key=value, or key for any value" example:"metrics=on"`
	IfNoneMatch string   `header:"If-None-Match" doc:"ETag of a previous response: returns 304 without a body if nothing changed"`
}

// targetGroup is a target group of Prometheus' HTTP service discovery.
type targetGroup struct {
	Targets []string          `json:"targets" doc:"one address:port"`
	Labels  map[string]string `json:"labels" doc:"__meta_nacre_namespace, _group, _service, _cluster, _ephemeral, _weight, and __meta_nacre_metadata_<key> for each metadata entry, with characters other than letters, digits and _ replaced by _"`
}

// targets responds with the healthy, enabled instances.
func (a servicesAPI) targets(c *fiber.Ctx, in *targetsIn) error {
	list, err := a.Ops.Services.List(a.Caller(c), "")
	if err != nil {
		return err
	}
	filters, err := pairsOf(in.Metadata)
	if err != nil {
		return err
	}
	// An unknown namespace is no error: Prometheus would keep the last targets of a namespace that has emptied.
	if err := a.resolveAll(c, in.Namespaces); err != nil {
		return err
	}
	for i, n := range in.Namespaces {
		in.Namespaces[i] = nacos.Namespace(n)
	}
	q := naming.Query{Clusters: strings.Join(in.Clusters, ","), HealthyOnly: true}
	sum, views := xxhash.New(), []*naming.View(nil)
	sum.Write(c.Context().QueryArgs().QueryString())
	for s := range list.All() {
		k := s.Key()
		if !matchesAny(in.Namespaces, k.Namespace) || !matchesAny(in.Groups, k.Group) || !matchesAny(in.Services, k.Name) {
			continue
		}
		if v := s.DeliverView(s.Lookup(q)); len(v.Hosts) > 0 {
			views = append(views, v)
			sum.WriteString(k.String())
			sum.Write(binary.LittleEndian.AppendUint64(nil, uint64(v.LastRefMs)))
		}
	}
	etag := `"` + strconv.FormatUint(sum.Sum64(), 16) + `"`
	c.Set(fiber.HeaderETag, etag)
	if slices.ContainsFunc(strings.Split(in.IfNoneMatch, ","), func(tag string) bool { return strings.TrimPrefix(strings.TrimSpace(tag), "W/") == etag }) {
		return c.SendStatus(http.StatusNotModified)
	}
	w := targetWriter{body: []byte{'['}}
	for _, v := range views {
		for _, i := range v.Hosts {
			if !slices.ContainsFunc(filters, func(filter naming.Pair) bool { return !has(i.Metadata, filter) }) {
				w.add(v.Key, i)
			}
		}
	}
	c.Set(fiber.HeaderContentType, fiber.MIMEApplicationJSON)
	return c.Send(append(w.body, ']'))
}

func matchesAny(list []string, name string) bool {
	return len(list) == 0 || slices.Contains(list, name)
}

// anyValue matches any value of a key.
const anyValue = "\x00"

func pairsOf(texts []string) ([]naming.Pair, error) {
	pairs := make([]naming.Pair, len(texts))
	for i, t := range texts {
		key, value, hasValue := strings.Cut(t, "=")
		if key == "" {
			return nil, fault.New(fault.Invalid, `parameter "metadata" contains %q, must be key=value or key`, t)
		}
		if !hasValue {
			value = anyValue
		}
		pairs[i] = naming.Pair{Key: key, Value: value}
	}
	return pairs, nil
}

func has(m naming.Metadata, filter naming.Pair) bool {
	value, ok := m.Get(filter.Key)
	return ok && (filter.Value == anyValue || value == filter.Value)
}

// targetWriter encodes a list of targetGroups as JSON. It doesn't use encoding/json because the list can be
// very long.
type targetWriter struct {
	body   []byte
	labels []string // metadata labels of the current instance
}

func (w *targetWriter) put(before, value string) {
	w.body = fastjson.AppendString(append(w.body, before...), value)
}

func (w *targetWriter) add(k naming.Key, i *naming.Instance) {
	if len(w.body) > 1 {
		w.body = append(w.body, ',')
	}
	w.put(`{"targets":[`, i.Of().Address())
	w.put(`],"labels":{"__meta_nacre_cluster":`, i.Cluster)
	w.put(`,"__meta_nacre_ephemeral":`, strconv.FormatBool(i.Ephemeral))
	w.put(`,"__meta_nacre_group":`, k.Group)
	w.labels = w.labels[:0]
	for _, p := range i.Metadata {
		label := nacos.LabelPart(p.Key)
		if slices.Contains(w.labels, label) {
			continue // if two keys become the same label, the first one wins
		}
		w.labels, w.body = append(w.labels, label), append(w.body, `,"__meta_nacre_metadata_`...)
		w.put(label+`":`, strings.ToValidUTF8(p.Value, "\uFFFD"))
	}
	w.put(`,"__meta_nacre_namespace":`, k.Namespace)
	w.put(`,"__meta_nacre_service":`, k.Name)
	w.put(`,"__meta_nacre_weight":`, strconv.FormatFloat(i.Weight, 'f', -1, 64))
	w.body = append(w.body, '}', '}')
}
