package transfer

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts for import and export. If a text has placeholders, the comment next to it lists
// their values.
type Texts struct {
	Title                                           string
	ImportTitle, File, Preview                      string
	FileHint                                        string // size
	ExportTitle, ExportText                         string
	ExportHidden, ExportPartlyHidden, ExportLimited string
	NotExportable                                   string // names
	GroupHint, DataIDHint, ExportButton             string
	EverythingLink                                  string
	PreviewTitle                                    string // namespace
	PreviewText                                     string // file
	New, Same, Conflict, Invalid                    string
	ConflictNote                                    string
	Denied                                          string
	State, Reason, MoreRows                         string // MoreRows: number of rows that aren't listed
	OverwriteRest                                   string // number of configurations
	Import, Nothing                                 string
	DoneTitle, DoneText                             string // DoneText: number of configurations, file, namespace
	Pending, PendingUnknown                         string // source, target; Pending also has the number
	Absent                                          string // placeholder: data IDs
	StageHint                                       string
	Skipped, Failed, Existing                       string
	DumpText, BadDump, Namespace, MoreNamespaces    string
	Exists, Missing, Imported                       string
	CreateNamespace, CreateAndPreview               string
	DialectText, AsMySQL, AsPostgres                string
	PreviewIn, Unread                               string // namespace; tables
	NotZIP, Empty, Broken, Metadata                 string
	NoFile, TooMuchData                             string
	TooLarge                                        string // size
	Expired                                         string
	NotTwoParts                                     string
	NotInFile, Duplicate                            string
	Again, Undo                                     string
	ExportNothing, NoNamespace                      string // namespace
	OutsideFolder, OtherMetadata                    string
	NoKey, Warned, AllowKeys, AllowKeysNote         string
	Ignored, Readme, Slip                           string
	SystemFile, HiddenFile, BackupFile              string
	Encoding, EncodingHint                          string
	UnknownEncoding, NameEncoding                   string // examples
	NameUTF16, SaveAsUTF8                           string
	BadLine                                         string // line, encoding
	BadName                                         string // encoding
	HasNUL                                          string // line

	Unlisted string // number
}

var texts = i18n.Add(&english, &chinese)

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

var english = Texts{
	Title:       "Import and export",
	ImportTitle: "Import", File: "Drop a file here, or choose one", Preview: "Preview import",
	FileHint:    "Exported by Nacre or Nacos; ZIP, tar, tar.gz or SQL dump, up to %s.",
	ExportTitle: "Export", ExportText: "The file has the contents and attributes, including secrets, unencrypted.",
	ExportHidden: "You may not read secrets, so the file has ((hidden)) in their place. " +
		"Such configurations can only be imported where their secrets exist.",
	ExportPartlyHidden: "The file is unencrypted. Secrets that you may not read are replaced with ((hidden)). " +
		"Such configurations can only be imported where their secrets exist.",
	ExportLimited: "The file has only the configurations that you may view.",
	NotExportable: "Nothing was exported, because a ZIP file can't hold %s. Names must be unique, and not “.” or “..”. " +
		"Select the others in the list, one namespace at a time.",
	GroupHint: "All groups", DataIDHint: "All; * is a wildcard", ExportButton: "Export ZIP",
	EverythingLink: "Back up everything",
	PreviewTitle:   "Import preview for %s", PreviewText: "File: %s. Nothing has been imported yet.",
	New: "New", Same: "Unchanged", Conflict: "Conflicts", Invalid: "Invalid",
	ConflictNote: "Overwritten if selected",
	Denied:       "No permission",
	State:        "State", Reason: "Reason", MoreRows: "%s more",
	OverwriteRest: "Also overwrite %s existing configuration{|s} that are not listed",
	Import:        "Import", Nothing: "Nothing to import: all configurations are up to date or invalid.",
	DoneTitle: "Import finished", DoneText: "Imported %s configuration{|s} from %s to %s",
	Pending:        "%s → %s: %s pending",
	PendingUnknown: "%s → %s: pending changes are unknown",
	Absent:         "Not in this import: %s. The import doesn't delete them, so delete those that you no longer need. A promotion asks before it creates a file that came from an import.",
	StageHint:      "Any secrets in the imported files are now on this server, and the history names you as the author.",
	Skipped:        "Skipped", Failed: "Failed", Existing: "Import stopped: different content exists.",
	DumpText: "Import the namespaces of this SQL dump one at a time.", BadDump: "This SQL dump can't be read.", Namespace: "Namespace", MoreNamespaces: "Choose next namespace",
	Exists: "Exists", Missing: "Missing", Imported: "Imported", CreateNamespace: "Create namespace", CreateAndPreview: "Create and preview",
	DialectText: `Choose the database that this file was written for. MySQL reads \n in a string as a line break; PostgreSQL keeps the backslash.`,
	AsMySQL:     "Read as MySQL",
	AsPostgres:  "Read as PostgreSQL",
	PreviewIn:   "Preview in %s", Unread: "These tables are not imported: %s.",
	NotZIP: "This file contains no configurations. Choose a file exported by Nacre or Nacos.", Empty: "The file contains no configurations.",
	Broken: "The file is damaged. Export or copy it again.", Metadata: "Could not read the metadata file (.metadata.yml or .meta.yml).",
	NoFile: "Choose a file first.", TooMuchData: "The file contains too much data for one import. Split it.",
	TooLarge:    "The file exceeds the limit of %s. Use the nacre import command, or split the export.",
	Expired:     "This import has expired. Choose the file again.",
	NotTwoParts: "Not in a group folder", NotInFile: "Listed in the metadata file, but missing from the archive", Duplicate: "Duplicate; the last one is used",
	OutsideFolder: "Outside the folder of .metadata.yml", OtherMetadata: "Ignored: another metadata file is used",
	NoKey: "Encrypted, but the data key is missing: applications cannot decrypt it", Warned: "Imported with warnings",
	AllowKeys: "Overwrite encrypted configurations that have no data key in the file", AllowKeysNote: "Exports from Nacos contain no data keys.",
	Ignored: "Ignored", Slip: "Line %s: %s",
	Encoding: "Encoding", EncodingHint: "Only for files and names that aren't UTF-8, such as gbk.",
	UnknownEncoding: "Unknown encoding. Leave the field empty for UTF-8, or enter a name such as %s.",
	NameEncoding:    "Save it as UTF-8, or upload it again and fill in Encoding, such as %s.",
	NameUTF16:       "If it is UTF-16, save it as UTF-8, or use the Encoding utf-16le (as on Windows) or utf-16be. utf-8 keeps NUL bytes.",
	SaveAsUTF8:      "Save it as UTF-8, and upload it again.",
	BadLine:         "Line %s is not valid %s.", BadName: "The name is not valid %s.", HasNUL: "Line %s has a NUL byte.",
	SystemFile: "System file", HiddenFile: "Hidden file or folder", BackupFile: "Editor backup", Readme: "Documentation",
	Again: "Import another file", Undo: "Undo import",
	ExportNothing: "Nothing to export: no configuration in %s matches.", NoNamespace: "The namespace %s does not exist. Create it or choose another one.",

	Unlisted: "%s more entries are not listed. The new ones among them are imported, too.",
}

var chinese = Texts{
	Title:       "导入导出",
	ImportTitle: "导入", File: "将文件拖到此处，或选择文件", Preview: "预览导入",
	FileHint:    "由 Nacre 或 Nacos 导出的 ZIP、tar、tar.gz 或 SQL 文件，最大 %s。",
	ExportTitle: "导出", ExportText: "文件包含配置内容和属性（含敏感值），未加密。",
	ExportHidden:       "您无权查看敏感值，因此文件中以 ((hidden)) 代替。这类配置只能导入到已有这些敏感值的位置。",
	ExportPartlyHidden: "文件未加密。您无权查看的敏感值以 ((hidden)) 代替，这类配置只能导入到已有这些敏感值的位置。",
	ExportLimited:      "文件只包含您有权查看的配置。",
	NotExportable:      "未导出任何内容，因为 ZIP 文件无法包含 %s。名称不能重复，也不能是“.”或“..”。请在列表中选择其他配置，每次导出一个命名空间。",
	GroupHint:          "全部 Group", DataIDHint: "全部；* 为通配符", ExportButton: "导出 ZIP",
	EverythingLink: "备份全部数据",
	PreviewTitle:   "导入预览：%s", PreviewText: "文件：%s。尚未导入任何内容。",
	New: "新增", Same: "相同", Conflict: "冲突", Invalid: "无效",
	ConflictNote: "勾选后将被覆盖",
	Denied:       "无权限",
	State:        "状态", Reason: "原因", MoreRows: "还有 %s 个",
	OverwriteRest: "同时覆盖 %s 个未列出的现有配置",
	Import:        "导入", Nothing: "没有可导入的配置：均已是最新或无效。",
	DoneTitle: "导入完成", DoneText: "已将 %s 个配置从 %s 导入到 %s",
	Pending:        "%s → %s：%s 项待同步",
	PendingUnknown: "%s → %s：无法确定待同步的变更",
	Absent:         "本次导入中没有：%s。请删除其中已撤下的文件。导入不会删除它们；同步时，创建此前导入的文件前会先询问。",
	StageHint:      "已导入的文件中如有敏感信息，现已保存在本服务器上，历史版本中的作者为您。",
	Skipped:        "已跳过", Failed: "失败", Existing: "导入已停止：已存在不同的内容。",
	DumpText: "逐个导入该 SQL 文件中的命名空间。", BadDump: "无法读取该 SQL 文件。", Namespace: "命名空间", MoreNamespaces: "选择下一个命名空间",
	Exists: "已存在", Missing: "未创建", Imported: "已导入", CreateNamespace: "创建命名空间", CreateAndPreview: "创建并预览",
	DialectText: `请选择该文件适用的数据库。MySQL 会把字符串中的 \n 读作换行，PostgreSQL 则保留反斜杠。`,
	AsMySQL:     "按 MySQL 读取",
	AsPostgres:  "按 PostgreSQL 读取",
	PreviewIn:   "在 %s 中预览", Unread: "以下表不会导入：%s。",
	NotZIP: "该文件不包含配置，请选择由 Nacre 或 Nacos 导出的文件。", Empty: "文件中没有配置。",
	Broken: "文件已损坏，请重新导出或复制。", Metadata: "无法读取元数据文件（.metadata.yml 或 .meta.yml）。",
	NoFile: "请先选择文件。", TooMuchData: "文件内容超过单次导入的上限，请拆分后导入。",
	TooLarge:    "文件超过 %s 的上限。请使用 nacre import 命令，或分批导出。",
	Expired:     "该导入已过期，请重新选择文件。",
	NotTwoParts: "不在 Group 目录中", NotInFile: "元数据文件中列出，但压缩包中缺失", Duplicate: "重复，使用最后一个",
	OutsideFolder: "不在 .metadata.yml 所在的目录中", OtherMetadata: "已忽略：使用了另一个元数据文件",
	NoKey: "内容已加密，但缺少数据密钥，应用无法解密", Warned: "已导入，但有警告",
	AllowKeys: "覆盖文件中缺少数据密钥的加密配置", AllowKeysNote: "Nacos 导出的文件不包含数据密钥。",
	Ignored: "已忽略", Slip: "第 %s 行：%s",
	Encoding: "编码", EncodingHint: "仅用于不是 UTF-8 的文件和文件名，例如 gbk。",
	UnknownEncoding: "未知的编码。UTF-8 请留空，否则请填写编码名称，例如 %s。",
	NameEncoding:    "请另存为 UTF-8，或填写“编码”后重新上传，例如 %s。",
	NameUTF16:       "如果是 UTF-16，请另存为 UTF-8，或在“编码”中填写 utf-16le（Windows 常用）或 utf-16be 后重新上传；填写 utf-8 则保留 NUL 字节。",
	SaveAsUTF8:      "请另存为 UTF-8 后重新上传。",
	BadLine:         "第 %s 行不是有效的 %s。", BadName: "文件名不是有效的 %s。", HasNUL: "第 %s 行含有 NUL 字节。",
	SystemFile: "系统文件", HiddenFile: "隐藏文件或目录", BackupFile: "编辑器备份", Readme: "说明文档",
	Again: "导入另一个文件", Undo: "撤销导入",
	ExportNothing: "没有可导出的配置：%s 中无匹配项。", NoNamespace: "命名空间 %s 不存在，请新建或选择其他命名空间。",

	Unlisted: "另有 %s 项未列出，其中新增的配置也会导入。",
}
