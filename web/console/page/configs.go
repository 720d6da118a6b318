package page

import (
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/web/api/nacos"
)

const (
	// FirstDataID is the data ID used in examples while the server has no configurations.
	FirstDataID = "hello.properties"
	// SearchTimeout is the time limit of a search.
	SearchTimeout = 5 * time.Second
)

// ConfigKey reads the configuration key from the request and selects its namespace for the page. It returns
// an Invalid fault if the key is malformed. The page of a large configuration first waits for memory.
func (r *Request) ConfigKey() (config.Key, error) {
	if r.Namespace = r.Value("ns"); r.Namespace == "" {
		r.Namespace = resource.DefaultNamespace
	}
	k := config.Key{Namespace: r.Namespace, Group: r.Value("group"), DataID: r.Value("dataId")}
	if err := r.CheckKey(k); err != nil || r.IsWrite() {
		return k, err
	}
	return k, nacos.AllotForItem(r.Ctx, r.Item(k))
}

// CheckKey returns an Invalid fault if a configuration key is malformed.
func (d *Deps) CheckKey(k config.Key) error {
	return d.Ops.Configs.Check(config.PublishRequest{Key: k, Content: []byte("x")})
}

// RowID encodes a configuration key as the value of a form field.
func RowID(k config.Key) string { return strings.TrimPrefix(KeyQuery(k), "?") }

// Item returns a configuration with its canaries, nil if it doesn't exist or the user may not view it.
func (r *Request) Item(k config.Key) *ops.Item { return r.Ops.Configs.Find(r.Caller(), k) }

// Published is like Item for the published version. It is also nil if the configuration has only canaries.
func (r *Request) Published(k config.Key) *ops.Config { return r.Item(k).Published() }

// RevisionOf returns the revision of a configuration, 0 for nil.
func RevisionOf(e *ops.Config) uint64 {
	if e == nil {
		return 0
	}
	return e.Revision
}

// InNamespace returns k with its namespace replaced by ns.
func InNamespace(k config.Key, ns string) config.Key {
	k.Namespace = ns
	return k
}

// Fields converts hidden form fields to the undo fields of a Flash.
func Fields(pairs [][2]string) []layout.Field {
	list := make([]layout.Field, len(pairs))
	for i, p := range pairs {
		list[i] = layout.Field{Name: p[0], Value: p[1]}
	}
	return list
}

// ConfigFrame is like Frame for a page about one configuration. Its namespace switcher opens the same configuration.
func (r *Request) ConfigFrame(title string, k config.Key, tab string) layout.Page {
	p := r.Frame(title, PathConfigs)
	for i := range p.Namespaces {
		n := &p.Namespaces[i]
		other := InNamespace(k, n.ID)
		switch {
		case n.ID == "" || k.DataID == "":
		case r.Item(other) != nil:
			n.Href = ConfigURL(other, tab)
		default:
			n.Href = PathCounterpart + KeyQuery(other, "from", k.Namespace)
		}
	}
	return p
}
