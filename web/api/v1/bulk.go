package v1

import (
	"io"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// transferFailures are the codes and messages for transfers that failed before anything was written.
var transferFailures = map[fault.Code]struct {
	code nacos.Code
	text string
}{
	importexport.CodeNamespaceAbsent: {nacos.LegacyNamespaceNotExist, "目标 namespace 不存在"},
	importexport.CodeMetadata:        {nacos.MetadataIllegal, "导入的元数据非法"},
	importexport.CodeNoValidData:     {nacos.DataInvalid, "未读取到合法数据"},
	importexport.CodeBroken:          {nacos.ParsingFailed, "解析数据失败"},
	importexport.CodeEmpty:           {nacos.DataEmpty, "导入的文件数据为空"},
	importexport.CodeNothingSelected: {nacos.NoSelectedConfig, "没有选择任何配置"},
}

// export responds with a ZIP file of the configurations with the given IDs or, without IDs, of those that
// match dataId, group, appName and tenant. The parameter dataId is a pattern, so its characters are not
// checked.
func (a *api) export(c *fiber.Ctx, p *nacos.Params) error {
	if text := resource.CheckNames(p.Text("tenant"), "", p.Text("group")); text != "" {
		return nacos.SendCheckFailure(c, text)
	}
	ids, bad := nacos.IDs(p.Text("ids"))
	if bad != "" {
		return notNumber("ids", bad)
	}
	sel := importexport.Selection{
		Namespace: nacos.LegacyNamespace(p.Text("tenant")), DataID: p.Text("dataId"), Group: p.Text("group"), AppName: p.Text("appName"), IDs: ids,
	}
	form := importexport.FormV1
	if p.Is("exportV2", "true") {
		form = importexport.FormV2
	}
	return a.SendExport(c, nacos.JSONUTF8, sel, form)
}

// importZip publishes the configurations in a ZIP file.
func (a *api) importZip(c *fiber.Ctx, p *nacos.Params) error {
	policy, err := importexport.ParsePolicy(p.Text("policy"))
	if err != nil {
		return caused(fiber.StatusBadRequest, "Method parameter 'policy': Failed to convert value; "+fault.TextOf(err))
	}
	file, size, err := nacos.ImportFile(c)
	if err != nil {
		return err
	}
	req := ops.Upload{Namespace: nacos.LegacyNamespace(p.Text("namespace"))}
	if file != nil {
		defer file.Close()
		req.File, req.Size = io.ReaderAt(file), size
	}
	report, err := a.Ops.Configs.Import(c.UserContext(), a.CallerAs(c, p.Operator()), req, policy, p.Is("allowMissingKeys", "true"))
	return a.sendReport(c, "import success", report, err, file != nil)
}

// clone copies configurations to another namespace or to other names.
func (a *api) clone(c *fiber.Ctx, p *nacos.Params) error {
	tenant, ok := p.Get("tenant")
	if !ok {
		return missing("tenant")
	}
	policy, err := importexport.ParsePolicy(p.Text("policy"))
	if err != nil {
		return caused(fiber.StatusBadRequest, "Method parameter 'policy': Failed to convert value; "+fault.TextOf(err))
	}
	picks, err := nacos.Picks(c.Body())
	if err != nil {
		return err
	}
	report, err := a.Ops.Configs.Clone(c.UserContext(), a.CallerAs(c, p.Operator()), nacos.LegacyNamespace(tenant), picks, policy)
	return a.sendReport(c, "Clone Completed Successfully", report, err, true)
}

// sendReport responds with the result of a transfer. If nothing was written, the response contains an error code
// but has HTTP status 200, as in Nacos. `withCount` is false if the request contained no file; the response then
// has no succCount.
func (a *api) sendReport(c *fiber.Ctx, done string, report importexport.Report, err error, withCount bool) error {
	if err == nil {
		return sendJSON(c, fiber.StatusOK, nacos.Rest(done, nacos.TransferResultOf(report, nacos.LegacyUnknownTexts)))
	}
	f, known := transferFailures[fault.CodeOf(err)]
	if !known {
		return err
	}
	data := nacos.RefusedTransferOf(report, err, nacos.LegacyUnknownTexts)
	if !withCount {
		data.SuccCount = nil
	}
	return sendJSON(c, fiber.StatusOK, nacos.RestOf(int(f.code), f.text, data))
}
