package nacre

import (
	"errors"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// changeBody is one change in the request body: a publish or a deletion.
type changeBody struct {
	Group   string `json:"group" doc:"group, for example DEFAULT_GROUP"`
	DataID  string `json:"dataId"`
	Delete  bool   `json:"delete" optional:"true" doc:"delete the configuration with its canaries; content and attributes are then ignored"`
	Content string `json:"content" optional:"true" doc:"new content, must not be blank"`
	givenAttributes
	IfMD5      string `json:"ifMd5" optional:"true" doc:"only if the current content has this MD5"`
	IfRevision uint64 `json:"ifRevision" optional:"true" doc:"only if the configuration has this revision"`
	IfAbsent   bool   `json:"ifAbsent" optional:"true" doc:"only if the configuration does not exist"`
}

type changesIn struct {
	Namespace string `query:"namespace" doc:"namespace of all changes (default: public)" example:"dev"`
	noteIn
	dryRunIn
	Approved bool        `query:"approved" doc:"with dryRun: assume that the changes were approved"`
	Body     changesBody `body:"true"`
}

type changesBody struct {
	Changes []changeBody `json:"changes" doc:"1 to 1000 changes of different configurations"`
	dryRunBody
}

type changeRow struct {
	Group    string `json:"group"`
	DataID   string `json:"dataId"`
	Existed  bool   `json:"existed" doc:"true if it existed before"`
	MD5      string `json:"md5" doc:"MD5 of the new content, empty after a deletion"`
	Revision uint64 `json:"revision" doc:"revision of the change, 0 if nothing was there to delete"`
	Refused  string `json:"refused,omitempty" doc:"with dryRun: why the change would be refused"`
}

type changesAnswer struct {
	Set     string      `json:"set" doc:"ID of the changes as a whole, for /changes and /changes/revert"`
	Changes []changeRow `json:"changes" doc:"in the order of the request"`
	warningAnswer
}

// maxChanges is the maximum number of changes in a request.
const maxChanges = 1000

// change applies all changes of a request or, if one of them is rejected, none.
func (a *api) change(c *fiber.Ctx, in *changesIn) (*changesAnswer, error) {
	list := in.Body.Changes
	if n := len(list); n == 0 || n > maxChanges {
		return nil, fault.New(fault.Invalid, "the list has %d changes, must have 1 to %d", n, maxChanges)
	}
	if in.DryRun {
		return a.checkChanges(c, in, in.Approved)
	}
	access, items := a.AccessOf(c), make([]config.SetItem, len(list))
	for i := range list {
		k := config.Key{Namespace: nacos.Namespace(in.Namespace), Group: list[i].Group, DataID: list[i].DataID}
		if err := access.Allow(auth.Write, auth.OfConfig(k)); err != nil {
			return nil, err
		}
		item, err := a.setItem(c, k, &list[i], config.Note{Comment: in.Comment})
		if err != nil {
			return nil, err
		}
		items[i] = item
	}
	outs, err := a.Configs.ChangeSet(c.UserContext(), a.actor(c, in.Operator), items)
	if err != nil {
		return nil, refusedSet(err, outs)
	}
	keys := make([]config.Key, len(items))
	for i := range list {
		keys[i] = config.Key{Group: list[i].Group, DataID: list[i].DataID}
	}
	return changesAnswerOf(keys, outs), nil
}

func changesAnswerOf(keys []config.Key, outs []config.Outcome) *changesAnswer {
	answer := &changesAnswer{Changes: make([]changeRow, len(outs))}
	for i, out := range outs {
		answer.Set = out.Set
		answer.Changes[i] = changeRow{Group: keys[i].Group, DataID: keys[i].DataID, Existed: out.Existed, MD5: out.MD5, Revision: out.Revision}
	}
	return answer
}

type setIn struct {
	Set string `query:"set" required:"true" doc:"ID of the changes, as returned by changeConfigs and in the history" example:"m1z3k9f0-5eb63bbbe01e"`
	readIn
}

// setAnswer lists changes that were made together.
type setAnswer struct {
	Changes []setChange `json:"changes" doc:"without contents; only those of configurations that the caller may read"`
}

type setChange struct {
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	DataID    string `json:"dataId"`
	versionBody
}

func (a *api) changesOf(c *fiber.Ctx, in *setIn) (*setAnswer, error) {
	list, err := a.Configs.Versions.OfSet(c.UserContext(), in.Set)
	if err != nil {
		return nil, err
	}
	out := &setAnswer{Changes: []setChange{}}
	for i := range list {
		if k := list[i].Key; a.MayRead(c, auth.OfConfig(k)) {
			out.Changes = append(out.Changes, setChange{k.Namespace, k.Group, k.DataID, versionOf(&list[i])})
		}
	}
	if len(out.Changes) == 0 {
		return nil, fault.New(fault.NotFound, "change set %.40s is unknown, or its history has expired", in.Set)
	}
	return out, nil
}

type revertIn struct {
	Set string `query:"set" required:"true" doc:"ID of the changes" example:"m1z3k9f0-5eb63bbbe01e"`
	noteIn
}

// revertChanges undoes changes that were made together.
func (a *api) revertChanges(c *fiber.Ctx, in *revertIn) (*changesAnswer, error) {
	list, err := a.Configs.Versions.OfSet(c.UserContext(), in.Set)
	if err != nil {
		return nil, err
	}
	for i := range list { // check first: the response can name changed configurations
		if err := a.Allow(c, auth.Write, auth.OfConfig(list[i].Key)); err != nil {
			return nil, err
		}
	}
	items, err := a.Configs.RevertItems(c.UserContext(), in.Set, in.Comment)
	if err != nil {
		return nil, err
	}
	keys := make([]config.Key, len(items))
	for i := range items {
		keys[i] = items[i].Key()
	}
	outs, err := a.Configs.ChangeSet(c.UserContext(), a.actor(c, in.Operator), items)
	if err != nil {
		return nil, refusedSet(err, outs)
	}
	return changesAnswerOf(keys, outs), nil
}

func (a *api) setItem(c *fiber.Ctx, k config.Key, b *changeBody, note config.Note) (config.SetItem, error) {
	if b.IfAbsent && (b.Delete || b.IfMD5 != "" || b.IfRevision != 0) {
		return config.SetItem{}, fault.New(fault.Invalid, "%s: ifAbsent cannot be combined with delete or another condition", k)
	}
	if b.Delete {
		held := config.PublishRequest{Key: k}
		err := a.condition(c.UserContext(), &held, b.IfMD5, b.IfRevision)
		return config.SetItem{Remove: k, IfRevision: held.IfRevision, Note: note}, err
	}
	d, err := (&publishBody{Content: b.Content, givenAttributes: b.givenAttributes}).request(k)
	if err == nil {
		err = a.condition(c.UserContext(), &d, b.IfMD5, b.IfRevision)
	}
	d.Note = note
	return config.SetItem{Publish: &d, IfAbsent: b.IfAbsent}, err
}

// refusedSet returns an error with the reasons of all rejected changes. err is the error of Configs.ChangeSet, which
// contains only the first reason.
func refusedSet(err error, outs []config.Outcome) error {
	var first *fault.Error
	if !errors.As(err, &first) {
		return err
	}
	var texts []string
	for _, out := range outs {
		if out.Fault != nil && out.Fault.Code != config.CodeSet {
			texts = append(texts, fault.TextOf(out.Fault))
		}
	}
	if len(texts) == 0 {
		return err
	}
	return fault.New(first.Kind, "nothing was changed: %s", strings.Join(texts, "; ")).WithCode(first.Code)
}
