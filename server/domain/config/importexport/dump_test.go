package importexport

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/sqldump"
	"github.com/nacre-server/nacre/server/domain/config"
)

const (
	dumpCreate = "CREATE TABLE `config_info` (`id` bigint(20) NOT NULL AUTO_INCREMENT COMMENT 'a;b', content longtext, data_id varchar(255),\n" +
		"group_id varchar(128) DEFAULT 'G', tenant_id varchar(128) DEFAULT '', PRIMARY KEY (`id`) USING BTREE) ENGINE=InnoDB COMMENT='config_info';\n"
	dumpInsert = "INSERT INTO config_info (data_id, group_id, content) VALUES "
	dumpRow    = dumpInsert + "('a', 'G', 'x');\n"
)

// describeDump returns the configurations of a dump as text, or its fault.
func describeDump(script string) string { return describeDumpAs("", script) }

func describeDumpAs(dialect sqldump.Dialect, script string) string {
	d, err := OpenDump(strings.NewReader(script), int64(len(script)), dialect, Limits{MaxUnpacked: 1 << 20})
	if err != nil {
		return fault.TextOf(err)
	}
	var all []string
	for _, n := range d.Namespaces {
		if n.ID != "public" {
			all = append(all, fmt.Sprintf("[%s %s]", n.ID, n.Name))
		}
		for i, it := range n.Items {
			content, _ := n.Content(i)
			given := make(map[string]string)
			for _, f := range config.AttributeFields {
				if it.given&f.ID != 0 {
					given[f.Name] = it.Get(f.ID)
				}
			}
			all = append(all, strings.TrimSuffix(fmt.Sprintf("%s=%s %v", it.Name, content, given), " map[]"))
		}
		for _, u := range n.Unrecognized {
			all = append(all, u.Item+" "+u.Text)
		}
	}
	return strings.Join(all, "|")
}

var readableDumps = map[string][2]string{
	"mysqldump": {"/*M!999999\\- enable the sandbox mode */\n/*!40101 SET @M=@@SQL_MODE, SQL_MODE='NO_AUTO_VALUE_ON_ZERO' */;\n" + dumpCreate +
		"LOCK TABLES `config_info` WRITE;\n/*!40000 ALTER TABLE `config_info` DISABLE KEYS */;\n" +
		"INSERT INTO `config_info` VALUES (1,'x','a','G',''),(2,0x79,'b','G','dev');\nUNLOCK TABLES;\n/*!40101 SET SQL_MODE=@M */;", "G/a=x|[dev dev]|G/b=y"},
	"data only": {"BEGIN; INSERT INTO `n`.`config_info` VALUES (7,'a','G','x',MD5(content),NOW(),NOW(),NULL,'','shop','d','text',NULL,NULL,'YAML',NULL);\n" +
		"INSERT INTO tenant_info VALUES (1,'1','d','Dev','','',UNIX_TIMESTAMP()*1000,0), (2,1,'e','Empty','','',0,0), (3,'2','mcp','','','',0,0);\n" +
		"INSERT INTO config_tags_relation VALUES (7,'secret',NULL,'a','G','d',1); COMMIT;", "[d Dev]|G/a=x map[appName:shop configTags:secret desc:text type:yaml]|[e Empty]"},
	"warnings": {"Enter password: \r\nmysqldump: [Warning] Using a password isn't secure.\n/usr/bin/mysqldump: Deprecated program name.\n-- MySQL dump\n" +
		"mysqldump: Error: 'Access denied; you need the PROCESS privilege' when trying to dump tablespaces\n" + dumpRow, "G/a=x"},
	"HeidiSQL": {"/*!40101 SET @OLD_SQL_MODE=@@SQL_MODE, SQL_MODE='ANSI_QUOTES' */;\n/*!40103 SET TIME_ZONE=IFNULL(@OLD_TIME_ZONE, 'system') */;\n" +
		"/*!40101 SET SQL_MODE=IFNULL(@OLD_SQL_MODE, '') */;\n" + dumpInsert + `("a", 'G', IFNULL(NULL, 'x'))`, "G/a=x"},
	"Percona": {"/*!50717 SELECT COUNT(*) INTO @rocksdb_known FROM INFORMATION_SCHEMA.TABLES WHERE TABLE_NAME = 'a' */;\n" +
		"/*!50717 SET @rocksdb_supported = IF (@rocksdb_known, 'SELECT 1', 'SELECT 0') */;\n/*!50717 PREPARE s FROM @rocksdb_supported */;\n" +
		"/*!50717 EXECUTE s */;\n/*!50717 DEALLOCATE PREPARE s */;\n" + dumpRow + "/*!50112 PREPARE s FROM @disable_bulk_load */;", "G/a=x"},
	"escapes":       {dumpInsert + `('a', "G", 'it''s \'\"\\\r\n\t\Z\d\%\_ -- ; /* #' "2""")`, "G/a=it's '\"\\\r\n\t\x1ad\\%\\_ -- ; /* #2\""},
	"modes":         {`SET sql_mode='ANSI_QUOTES,NO_BACKSLASH_ESCAPES'; INSERT "config_info" SET data_id='a', group_id='G', content='\n\'`, `G/a=\n\`},
	"comments":      {"-----\n# it's\n/* " + dumpRow + " */ use ry-config\n-- " + dumpRow + dumpRow, "G/a=x"},
	"functions":     {"SET @v := 'v';" + dumpInsert + "(N'a', _utf8mb4'G', CONCAT(@v, X'78', 01, FROM_BASE64('eQ==')))", "G/a=vx1y"},
	"default":       {dumpCreate + "insert into CONFIG_INFO (data_id, content, tenant_id) value ('a', 'x', default)", "G/a=x"},
	"added column":  {dumpCreate + "ALTER TABLE config_info ADD type text AFTER id; INSERT config_info VALUES (1,'json','x','a','G','')", "G/a=x map[type:json]"},
	"update":        {dumpRow + dumpInsert + "('b','G','x'); UPDATE config_info SET content = REPLACE(content, 'x', 'y') WHERE data_id IN ('b') AND tenant_id = ''", "G/a=x|G/b=y"},
	"delete":        {dumpRow + "DELETE FROM config_info WHERE data_id = 'a';" + dumpRow + "TRUNCATE config_info;" + dumpRow + "DROP TABLE config_info;" + dumpRow, "G/a=x"},
	"upsert":        {dumpRow + dumpInsert + "('a','G','y') ON DUPLICATE KEY UPDATE content = CONCAT(content, VALUES(content))", "G/a=xy"},
	"replace":       {dumpRow + "REPLACE" + dumpInsert[6:] + "('a','G','y'); INSERT IGNORE" + dumpRow[6:], "G/a=y"},
	"unless exists": {dumpRow + "INSERT config_info (data_id, group_id, content) SELECT 'a','G','y' FROM DUAL WHERE NOT EXISTS (SELECT 1 FROM config_info WHERE data_id='a')", "G/a=x"},
	"other tables": {"USE shop; CREATE TABLE tenant_info (n int); INSERT tenant_info VALUES (1);\nDELIMITER $$\nCREATE PROCEDURE p() BEGIN SELECT 1; END$$\nDELIMITER ;\nUSE n;" +
		dumpRow + "INSERT INTO his_config_info SELECT * FROM config_info; INSERT INTO files VALUES ('\xff" + strings.Repeat("x", 2<<20) + "')", "G/a=x"},
	"copy of Nacos 3": {"INSERT config_info SET data_id='a', group_id='G', content='old', tenant_id='public', src_user='nacos_namespace_migrate';" + dumpRow, "G/a=x"},
	"blank":           {dumpRow + dumpInsert + "('b','G','')", "G/a=x|G/b line 2: blank content"},
}

func TestOpenDumpFollowsStatements(t *testing.T) {
	for name, c := range readableDumps {
		if got := describeDump(c[0]); got != c[1] || !isDumpText(c[0]) {
			t.Errorf("%s: got %q, want %q", name, got, c[1])
		}
	}
}

func TestOpenDumpRefusesWithLine(t *testing.T) {
	for _, c := range [][2]string{
		{dumpInsert + "('b', 'G', 'hunter2\n", "isn't closed"},
		{dumpInsert + "('b', 'G', 'it'hunter2')", "check the quotes"},
		{dumpInsert + "('b', 'G', 'x'),", "truncated"},
		{dumpInsert + "('b', 'G')", "2 values for 3 columns"},
		{dumpInsert + "('b', 'G', LOAD_FILE('f'))", "content is computed"},
		{dumpInsert + "('b', 'G', 'a' || 'b')", "content is computed"},
		{dumpInsert + "('b', @unset, 'x')", "group_id is computed"},
		{dumpInsert + "('b', 'G', 0xe9)", "not UTF-8"},
		{"SET NAMES latin1;" + dumpInsert + "('b', 'G', 'é')", "character set"},
		{dumpRow, "from line 1"},
		{"INSERT config_info SET data_id='a', group_id='G', content='y', tenant_id='public'", "another content"},
		{"INSERT INTO users VALUES (1) " + dumpRow, "semicolon is missing"},
		{"INSERT INTO users VALUES (1", "truncated"},
		{"INSERT INTO config_info SELECT a FROM b", "query"},
		{`INSERT INTO "config_info" VALUES (1)`, "1 values for 16 columns"},
		{`INSERT INTO [config_info] VALUES (1)`, "another database"},
		{dumpInsert + `('b', 'G', E'\u12')`, "Unicode escape"},
		{dumpInsert + "('b', 'G', 'x') ON CONFLICT (data_id) DO UPDATE SET content = 'y'", "only ON CONFLICT DO NOTHING"},
		{"UPDATE config_info SET content = 'y' WHERE data_id LIKE 'a%'", "only conditions"},
		{"UPDATE a, config_info SET content = 'y'", "not supported"},
		{"DELETE FROM config_info WHERE data_id = 'A'", "only a database"},
		{"DELETE FROM config_info WHERE id = 1", "only a database"},
		{"BEGIN; DELETE FROM config_info;", "no COMMIT"},
		{"LOCK TABLES config_info WRITE;", "no UNLOCK"},
		{"ROLLBACK", "not supported"},
		{"PREPARE s FROM 'DELETE FROM config_info'", "not supported"},
		{"EXECUTE IMMEDIATE 'DELETE FROM config_info'", "end of the statement"},
		{"mysqldump: Got error: 2013: Lost connection", "incomplete"},
		{"source more.sql", "not supported"},
		{"USE other;" + dumpRow, "dump only one"},
		{"SET @a = 'x';" + strings.Repeat("SET @a = CONCAT(@a, @a);", 60), "more than"},
		{"SET @a = " + strings.Repeat("CONCAT(", 1000), "nested"},
	} {
		got := describeDump(dumpRow + c[0])
		if !strings.HasPrefix(got, "line 2: ") || !strings.Contains(got, c[1]) || strings.Contains(got, "hunter2") {
			t.Errorf("%.80s: got %q, want line 2 and %q", c[0], got, c[1])
		}
	}
}

func TestDumpIsReadInAnyEncoding(t *testing.T) {
	const content = "# 数据库配置\nport: 1"
	clean := "-- dump\n" + dumpInsert + "('a', 'G', '" + content + "');\n"
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(clean)
	gbk, _ := simplifiedchinese.GBK.NewEncoder().String(clean)
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	fmt.Fprint(w, clean)
	w.Close()
	for i, script := range []string{clean, "\ufeff" + strings.ReplaceAll(clean, "\n", "\r\n"), utf16, "SET NAMES gbk;" + gbk, packed.String()} {
		if got := describeDump(script); got != "G/a="+content || !IsDump("-", strings.NewReader(script), int64(len(script))) {
			t.Errorf("form %d is read as %q, or not detected", i, got)
		}
	}
	if got := describeDump(packed.String()[:packed.Len()-4]); !strings.Contains(got, "EOF") {
		t.Errorf("a truncated file is read as %q", got)
	}
}

func FuzzOpenDump(f *testing.F) {
	for _, c := range readableDumps {
		f.Add(c[0][:min(len(c[0]), 1000)])
	}
	for _, script := range postgresTools {
		f.Add(script)
	}
	f.Fuzz(func(t *testing.T, script string) {
		_, err := OpenDump(strings.NewReader(script), int64(len(script)), "", Limits{MaxUnpacked: 1 << 20})
		if err != nil && !slices.Contains([]fault.Code{CodeDump, CodeDialect, CodeTooMuch}, fault.CodeOf(err)) {
			t.Errorf("unexpected error %v", err)
		}
	})
}
