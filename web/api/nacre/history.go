package nacre

import (
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

type historyIn struct {
	keyIn
	pageIn
	readIn
}

// historyRow is a change in the history of a configuration.
type historyRow struct {
	NID         int64  `json:"nid" doc:"row ID"`
	Namespace   string `json:"namespace"`
	Group       string `json:"group"`
	DataID      string `json:"dataId"`
	Revision    uint64 `json:"revision" doc:"revision of the change; changes made by another program get a number above 2^52"`
	Op          string `json:"op" enum:"I,U,D" doc:"I for insert, U for update, D for delete"`
	PublishType string `json:"publishType" enum:"formal,gray"`
	GrayName    string `json:"grayName"`
	MD5         string `json:"md5" doc:"content: for an insert the new one, else the replaced one; empty in lists"`
	AppName     string `json:"appName"`
	Operator    string `json:"operator"`
	Token       string `json:"token" doc:"name of the operator's API token; empty for other logins"`
	From        string `json:"from" doc:"IP address of the change"`
	AtMs        int64  `json:"atMs"`
	Comment     string `json:"comment" doc:"comment"`
	Kind        string `json:"kind" enum:",restore,import,clone,promote,undo" doc:"source of the content, empty for a regular change"`
	FromRev     uint64 `json:"fromRevision" doc:"revision the content was copied from, 0 for none"`
}

type historyPage struct {
	Total int          `json:"total"`
	Page  int          `json:"page"`
	Pages int          `json:"pages"`
	Rows  []historyRow `json:"rows" doc:"newest first"`
}

func (a *api) history(c *fiber.Ctx, in *historyIn) (*historyPage, error) {
	p, err := a.Ops.Configs.History(c.UserContext(), a.Caller(c), auth.View, in.key(), "", in.Page, in.Size)
	if err != nil {
		return nil, err
	}
	return historyPageOf(p, in.Page), nil
}

func historyPageOf(p config.Page[*ops.HistoryRow], number int) *historyPage {
	out := &historyPage{Total: p.Total, Page: number, Pages: p.Pages(), Rows: make([]historyRow, 0, len(p.Items))}
	for _, h := range p.Items {
		out.Rows = append(out.Rows, rowOf(h))
	}
	return out
}

func rowOf(h *ops.HistoryRow) historyRow {
	n := h.Note
	return historyRow{
		NID: h.NID, Namespace: h.Key.Namespace, Group: h.Key.Group, DataID: h.Key.DataID, Revision: h.Revision, Op: h.Op, PublishType: h.PublishType,
		GrayName: h.GrayName, MD5: h.MD5, AppName: h.AppName, Operator: h.SrcUser, Token: n.Token, From: h.SrcIP, AtMs: h.ModifiedMs,
		Comment: n.Comment, Kind: n.Kind, FromRev: n.From,
	}
}

type historyRowIn struct {
	NID int64 `path:"nid" doc:"row ID" min:"1" max:"9007199254740991"`
	readIn
}

// historyDetail is a history row with its content.
type historyDetail struct {
	historyRow
	Content          string `json:"content"`
	EncryptedDataKey string `json:"encryptedDataKey"`
	ExtInfo          string `json:"extInfo" doc:"attributes as JSON, as in Nacos"`
}

func (a *api) historyRow(c *fiber.Ctx, in *historyRowIn) (*historyDetail, error) {
	if err := nacos.AllotForQuery(c, a.Ops.Configs); err != nil {
		return nil, err
	}
	h, err := a.Ops.Configs.HistoryRow(c.UserContext(), a.Caller(c), in.NID)
	if err != nil {
		return nil, err
	}
	if h == nil {
		return nil, fault.New(fault.NotFound, "history row %d not found", in.NID).WithCode(config.CodeRevisionAbsent)
	}
	content := a.textOf(a.Caller(c), h.Content)
	return &historyDetail{historyRow: rowOf(h), Content: content, EncryptedDataKey: h.EncryptedDataKey, ExtInfo: h.ExtInfo}, nil
}

type versionsIn struct {
	keyIn
	Before uint64 `query:"before" doc:"only changes before this revision (default: start with the newest)" example:"42"`
	Size   int    `query:"size" default:"50" min:"1" max:"500" doc:"maximum number of entries; entries of one change are kept together"`
	readIn
}

// versionBody is a version of a configuration or canary release, created by one change.
type versionBody struct {
	Change   int64  `json:"change,omitempty" doc:"history row, with which /rollback undoes the whole change"`
	Revision uint64 `json:"revision" doc:"revision of the change; changes made by another program get a number above 2^52"`
	GrayName string `json:"grayName" doc:"canary name, empty for the configuration itself"`
	Op       string `json:"op" enum:"I,U,D" doc:"I for insert, U for update, D for delete"`
	Kind     string `json:"kind" enum:",restore,import,clone,promote,undo" doc:"source of the content, empty for a regular change"`
	FromRev  uint64 `json:"fromRevision" doc:"revision the content was copied from, 0 for none"`
	Comment  string `json:"comment" doc:"comment"`
	Set      string `json:"set" doc:"ID of the changes that were made together with this one, empty for none"`
	Request  uint64 `json:"request" doc:"number of the approved request that was published, 0 for none"`
	Operator string `json:"operator"`
	Token    string `json:"token" doc:"name of the operator's API token; empty for other logins"`
	From     string `json:"from" doc:"IP address of the change"`
	AtMs     int64  `json:"atMs"`
	Known    bool   `json:"known" doc:"false if the content is no longer available"`
	MD5      string `json:"md5" doc:"MD5 of the content after the change, empty for a delete"`
	Size     int64  `json:"size" doc:"size of that content in bytes"`

	Applied bool             `json:"applied,omitempty" doc:"the change came from a folder, through nacre apply"`
	Origin  *apitypes.Origin `json:"origin,omitempty" doc:"version in another stage from which the change was promoted"`
}

type versionPage struct {
	Versions []versionBody `json:"versions" doc:"newest first; for the next page, set before to the last revision"`
}

func (a *api) versions(c *fiber.Ctx, in *versionsIn) (*versionPage, error) {
	list, err := a.Ops.Configs.Versions(c.UserContext(), a.Caller(c), in.key(), in.Before, in.Size)
	if err != nil {
		return nil, err
	}
	out := &versionPage{Versions: make([]versionBody, len(list))}
	for i := range list {
		out.Versions[i] = versionOf(&list[i])
	}
	return out, nil
}

func versionOf(v *ops.Version) versionBody {
	return versionBody{
		Change: v.NID, Revision: v.Revision, GrayName: v.GrayName, Op: v.Op, Kind: v.Kind, FromRev: v.From, Comment: v.Comment, Set: v.Set, Request: v.Request, Operator: v.User, Token: v.Token, From: v.IP,
		AtMs: v.AtMs, Known: v.Known, MD5: v.MD5, Size: v.Size, Origin: originOf(v.Origin), Applied: v.Applied,
	}
}

// changeIn are the parameters that identify a change.
type changeIn struct {
	keyIn
	Revision uint64 `query:"revision" required:"true" doc:"revision of the change" example:"42"`
	Gray     string `query:"gray" empty:"refused" doc:"canary name (default: the configuration itself)" example:"beta"`
}

type versionIn struct {
	changeIn
	readIn
}

// versionDetail is a version with its content.
type versionDetail struct {
	versionBody
	Content string `json:"content" doc:"content after the change, empty for a delete"`
	attributes
}

func (a *api) version(c *fiber.Ctx, in *versionIn) (*versionDetail, error) {
	if err := nacos.AllotForQuery(c, a.Ops.Configs); err != nil {
		return nil, err
	}
	v, err := a.Ops.Configs.Version(c.UserContext(), a.Caller(c), in.key(), in.Gray, in.Revision)
	if err != nil {
		return nil, err
	}
	if v == nil {
		return nil, fault.New(fault.NotFound, "revision %d of %s not found in the history", in.Revision, in.key()).WithCode(config.CodeRevisionAbsent)
	}
	out := &versionDetail{versionBody: versionOf(v), attributes: attributesOf(&config.Attributes{})}
	if b := v.After; b != nil {
		out.Content = a.textOf(a.Caller(c), b.Content)
		out.attributes = attributesOf(&b.Attributes)
	}
	return out, nil
}

type deletedIn struct {
	Namespace string `query:"namespace" doc:"namespace ID or name (default: public); * for all" example:"dev"`
	Text      string `query:"text" doc:"part of the group or data ID, ignoring case" example:"shop"`
	pageIn
	readIn
}

func (a *api) deleted(c *fiber.Ctx, in *deletedIn) (*historyPage, error) {
	f := config.DeletedFilter{Text: in.Text}
	if in.Namespace != "*" {
		f.Namespace = nacos.Namespace(in.Namespace)
	}
	if err := a.Ops.Configs.RequireSome(a.Caller(c), auth.View, f.Namespace); err != nil {
		return nil, err
	}
	p, err := a.Ops.Configs.Deleted(c.UserContext(), a.Caller(c), f, in.Page, in.Size)
	if err != nil {
		return nil, err
	}
	return historyPageOf(p, in.Page), nil
}

type restoreIn struct {
	changeIn
	IfRevision uint64 `query:"ifRevision" doc:"restore only if the configuration has this revision" example:"42"`
	Deleted    bool   `query:"deleted" doc:"undo the deletion with this revision, including canaries; fails if the configuration exists again"`
	ifMatchIn
	noteIn
	waitIn
}

func (a *api) restore(c *fiber.Ctx, in *restoreIn) (*apitypes.PublishAnswer, error) {
	wait, err := in.timeout()
	if err != nil {
		return nil, err
	}
	to := ops.Target{Kind: ops.Republish, Key: in.key(), Gray: in.Gray, Revision: in.Revision, IfMatch: in.md5(), IfRevision: in.IfRevision}
	if in.Deleted {
		if in.Gray != "" || in.IfRevision != 0 {
			return nil, fault.New(fault.Invalid, "deleted cannot be combined with gray or ifRevision")
		}
		to.Kind = ops.Deletion
	}
	done, err := a.Ops.Configs.GoBack(c.UserContext(), a.CallerAs(c, in.Operator), ops.RollbackOrder{Target: to, Comment: in.Comment})
	if err != nil {
		return nil, err
	}
	return a.published(c, in.key(), wait, done.Plan.Rows[0].Result, nil)
}

type promoteIn struct {
	keyIn
	Gray       string `query:"gray" required:"true" doc:"canary name" example:"beta"`
	IfRevision uint64 `query:"ifRevision" doc:"promote only if neither the canary nor the configuration changed after this revision" example:"42"`
	Force      bool   `query:"force" empty:"allowed" doc:"promote even if that drops a newer revision of the configuration"`
	ifMatchIn
	noteIn
	waitIn
}

func (a *api) promote(c *fiber.Ctx, in *promoteIn) (*apitypes.PublishAnswer, error) {
	wait, err := in.timeout()
	if err != nil {
		return nil, err
	}
	out, err := a.Ops.Configs.Promote(c.UserContext(), a.CallerAs(c, in.Operator), ops.CanaryPromotion{
		Key: in.key(), Gray: in.Gray, IfMatch: in.md5(), IfRevision: in.IfRevision, Force: in.Force, Note: config.Note{Comment: in.Comment},
	})
	return a.published(c, in.key(), wait, out, err)
}
