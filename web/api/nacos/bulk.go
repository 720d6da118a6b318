package nacos

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"mime/multipart"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// ImportFile returns the uploaded file of an import and its size, or nil if none was sent. The caller must
// close it.
func ImportFile(c *fiber.Ctx) (multipart.File, int64, error) {
	form, err := c.MultipartForm()
	if err != nil || len(form.File["file"]) == 0 {
		return nil, 0, nil
	}
	head := form.File["file"][0]
	f, err := head.Open()
	if err != nil {
		return nil, 0, err
	}
	return f, head.Size, nil
}

// Picks parses the body of a clone request: a JSON list of objects, each with the ID of a configuration and,
// optionally, the name of its copy. It accepts both of Nacos' spellings of the field names.
func Picks(body []byte) ([]importexport.Pick, error) {
	var list []*struct {
		CfgID           json.RawMessage `json:"cfgId"`
		ConfigID        json.RawMessage `json:"configId"`
		DataID          string          `json:"dataId"`
		Group           string          `json:"group"`
		TargetDataID    string          `json:"targetDataId"`
		TargetGroupName string          `json:"targetGroupName"`
	}
	if err := json.Unmarshal(body, &list); err != nil {
		return nil, fault.Wrap(fault.Invalid, err, "the body is not a JSON list of objects with cfgId, group and dataId")
	}
	picks := make([]importexport.Pick, 0, len(list))
	for _, one := range list {
		if one == nil {
			continue // null is skipped, as in Nacos
		}
		raw := one.CfgID
		if len(raw) == 0 || bytes.Equal(raw, []byte("null")) {
			raw = one.ConfigID
		}
		id, err := strconv.ParseInt(strings.Trim(string(raw), `"`), 10, 64)
		if err != nil {
			return nil, fault.Wrap(fault.Invalid, err, "the id %s of a configuration to clone is not a number", raw)
		}
		p := importexport.Pick{ID: id, Name: importexport.Name{Group: one.Group, DataID: one.DataID}}
		if p.Group == "" {
			p.Group = one.TargetGroupName
		}
		if p.DataID == "" {
			p.DataID = one.TargetDataID
		}
		picks = append(picks, p)
	}
	return picks, nil
}

// IDs parses a comma-separated list of row IDs. `bad` is the first item that is not a number, if any.
func IDs(list string) (ids []int64, bad string) {
	for one := range strings.SplitSeq(list, ",") {
		if one = strings.TrimSpace(one); one == "" {
			continue
		}
		id, err := strconv.ParseInt(one, 10, 64)
		if err != nil {
			return nil, one
		}
		ids = append(ids, id)
	}
	return ids, ""
}

// TransferResult is the result of an import or clone in the responses of all API versions.
type TransferResult struct {
	SuccCount         int            `json:"succCount"`
	SkipCount         int            `json:"skipCount"`
	FailData          []TransferItem `json:"failData,omitempty"`
	SkipData          []TransferItem `json:"skipData,omitempty"`
	UnrecognizedCount int            `json:"unrecognizedCount,omitempty"`
	UnrecognizedData  []UnknownItem  `json:"unrecognizedData,omitempty"`
	// WarnData lists configurations that were written but need attention. Nacos has no such field.
	WarnData []TransferItem `json:"warnData,omitempty"`
}

// TransferItem names a configuration in a TransferResult. Reason is an addition that Nacos doesn't have.
type TransferItem struct {
	DataID string `json:"dataId"`
	Group  string `json:"group"`
	Reason string `json:"reason,omitempty"`
}

// UnknownItem is a part of an archive that could not be imported. Reason is set if ItemName doesn't explain
// why; Nacos has no such field.
type UnknownItem struct {
	ItemName string `json:"itemName"`
	Reason   string `json:"reason,omitempty"`
}

// RefusedTransfer is the response data of an import or clone that wrote nothing. Nacos sends SuccCount only.
type RefusedTransfer struct {
	SuccCount         *int          `json:"succCount,omitempty"`
	Reason            string        `json:"reason"`
	UnrecognizedCount int           `json:"unrecognizedCount,omitempty"`
	UnrecognizedData  []UnknownItem `json:"unrecognizedData,omitempty"`
}

// RefusedTransferOf returns the response data for a transfer that failed with err, including r's unrecognized
// items.
func RefusedTransferOf(r importexport.Report, err error, texts UnknownTexts) RefusedTransfer {
	return RefusedTransfer{SuccCount: &r.Succeeded, Reason: fault.TextOf(err), UnrecognizedCount: len(r.Unrecognized), UnrecognizedData: unknownItems(r, texts)}
}

// UnknownTexts are an API version's messages for unrecognized parts of an archive. Each is followed by
// group/dataId.
type UnknownTexts struct{ NotInMetadata, NotInFile string }

// LegacyUnknownTexts are the messages of v1 and the console.
var LegacyUnknownTexts = UnknownTexts{NotInMetadata: "未在元数据中找到: ", NotInFile: "未在文件中找到: "}

// TransferResultOf converts r for a response.
func TransferResultOf(r importexport.Report, texts UnknownTexts) TransferResult {
	out := TransferResult{SuccCount: r.Succeeded, SkipCount: len(r.Skipped), UnrecognizedCount: len(r.Unrecognized)}
	for _, n := range r.Skipped {
		out.SkipData = append(out.SkipData, TransferItem{DataID: n.DataID, Group: n.Group})
	}
	for _, f := range r.Failed {
		item := TransferItem{DataID: f.DataID, Group: f.Group}
		if f.Fault != nil {
			item.Reason = f.Fault.Text
		}
		out.FailData = append(out.FailData, item)
	}
	for _, n := range r.WithoutKey {
		out.WarnData = append(out.WarnData, TransferItem{DataID: n.DataID, Group: n.Group, Reason: importexport.MissingKeyWarning})
	}
	out.UnrecognizedData = unknownItems(r, texts)
	return out
}

func unknownItems(r importexport.Report, texts UnknownTexts) []UnknownItem {
	var out []UnknownItem
	for _, u := range r.Unrecognized {
		switch u.Reason {
		case importexport.NotInMetadata:
			out = append(out, UnknownItem{ItemName: texts.NotInMetadata + u.Item})
		case importexport.NotInFile:
			out = append(out, UnknownItem{ItemName: texts.NotInFile + u.Item})
		case importexport.Illegal:
			out = append(out, UnknownItem{ItemName: u.Item + ": " + u.Text})
		default:
			out = append(out, UnknownItem{ItemName: u.Item, Reason: u.Reason.String()})
		}
	}
	return out
}

// SendExport streams the selected configurations that the user may read as a ZIP file.
func (d *Deps) SendExport(c *fiber.Ctx, contentType string, sel importexport.Selection, form importexport.Form) error {
	list, err := d.Ops.Configs.Select(c.UserContext(), d.Caller(c), auth.Read, sel)
	if err != nil {
		return err
	}
	return SendZIP(c, d.Clock, contentType, d.Ops.Configs.Export(d.Caller(c), list, form))
}

// zipWindow is the content whose response takes as much memory as the compressor of an export.
const zipWindow = 512 << 10

// SendZIP streams an export. The status is sent before the ZIP is written, so later errors can only be logged.
func SendZIP(c *fiber.Ctx, now clock.Clock, contentType string, write func(io.Writer)) error {
	if err := Allot(c, zipWindow); err != nil {
		return err
	}
	setType(c, contentType)
	c.Set(fiber.HeaderContentDisposition, "attachment;filename="+importexport.FileName(now.Now()))
	c.Context().SetBodyStreamWriter(func(w *bufio.Writer) { write(w) })
	return nil
}
