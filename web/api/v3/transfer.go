package v3

import (
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// maxPicks is the maximum number of configurations per clone request.
const maxPicks = 10_000

// exportConfigs responds with a ZIP file that uses the second version of the metadata format.
func (a *api) exportConfigs(c *fiber.Ctx, p *nacos.Params) error {
	ids, _, err := numbers(p, "ids")
	if err != nil {
		return err
	}
	sel := importexport.Selection{
		Namespace: nacos.Namespace(p.Text("namespaceId")), DataID: p.Text("dataId"), Group: p.Text("groupName"), AppName: p.Text("appName"), IDs: ids,
	}
	return a.SendExport(c, nacos.Zip, sel, importexport.FormV2)
}

// adminTexts are the admin API's messages for parts of an archive that were not imported. The console API uses the
// v1 messages.
var adminTexts = nacos.UnknownTexts{NotInMetadata: "Item not found in metadata: ", NotInFile: "Item not found in file: "}

// transferCodes are the errors that Nacos sends with status 200.
var transferCodes = map[fault.Code]nacos.Code{
	importexport.CodeNamespaceAbsent: nacos.NamespaceNotExist,
	importexport.CodeMetadata:        nacos.MetadataIllegal,
	importexport.CodeNoValidData:     nacos.DataInvalid,
	importexport.CodeBroken:          nacos.ParsingFailed,
	importexport.CodeEmpty:           nacos.DataEmpty,
	importexport.CodeNothingSelected: nacos.NoSelectedConfig,
}

// sendTransfer responds with the result of an import or clone.
func sendTransfer(c *fiber.Ctx, r importexport.Report, s side, err error) error {
	texts := adminTexts
	if s == console {
		texts = nacos.LegacyUnknownTexts
	}
	if err == nil {
		return nacos.OK(c, nacos.TransferResultOf(r, texts))
	}
	if code, ok := transferCodes[fault.CodeOf(err)]; ok {
		return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, nacos.Result{Code: code, Message: code.Text(), Data: nacos.RefusedTransferOf(r, err, texts)})
	}
	return err
}

func policyOf(p *nacos.Params) (config.IfPresent, error) {
	policy, err := importexport.ParsePolicy(p.Text("policy"))
	if err != nil {
		return policy, nacos.Refuse(400, nacos.ParameterInvalid, fault.TextOf(err))
	}
	return policy, nil
}

func (a *api) importConfigs(c *fiber.Ctx, p *nacos.Params, s side) error {
	if err := check(p); err != nil {
		return err
	}
	policy, err := policyOf(p)
	if err != nil {
		return err
	}
	req := ops.Upload{Namespace: nacos.Namespace(p.Text("namespaceId"))}
	f, size, err := nacos.ImportFile(c)
	if err != nil {
		return err
	}
	if f != nil {
		defer f.Close()
		req.File, req.Size = f, size
	}
	report, err := a.Ops.Configs.Import(c.UserContext(), a.CallerAs(c, p.Operator()), req, policy, p.Is("allowMissingKeys", "true"))
	return sendTransfer(c, report, s, err)
}

func (a *api) cloneConfigs(c *fiber.Ctx, p *nacos.Params, s side) error {
	if err := check(p); err != nil {
		return err
	}
	target := "namespaceId"
	if s == console {
		target = "targetNamespaceId"
	}
	ns, err := p.Argument(target, "String")
	if err != nil {
		return err
	}
	ns = nacos.Namespace(ns)
	if text := resource.CheckNames(ns, "", ""); text != "" {
		return nacos.CheckFailure(text)
	}
	policy, err := policyOf(p)
	if err != nil {
		return err
	}
	if kind := strings.ToLower(c.Get(fiber.HeaderContentType)); kind != "" && !strings.Contains(kind, "json") {
		return nacos.Refuse(400, nacos.MediaTypeError, "Content-Type '"+kind+"' is not supported")
	}
	picks, err := nacos.Picks(c.Body())
	if err != nil {
		return nacos.Missing(fault.TextOf(err))
	}
	if len(picks) > maxPicks {
		return nacos.Refuse(400, nacos.ParameterInvalid, "the list has "+strconv.Itoa(len(picks))+" configurations, at most "+strconv.Itoa(maxPicks)+" are allowed")
	}
	report, err := a.Ops.Configs.Clone(c.UserContext(), a.CallerAs(c, p.Operator()), ns, picks, policy)
	return sendTransfer(c, report, s, err)
}
