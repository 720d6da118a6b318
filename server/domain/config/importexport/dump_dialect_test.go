package importexport

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/content/sqldump"
	"github.com/nacre-server/nacre/server/domain/config"
)

// stored is a content that MySQL would read differently, and storedSQL its literal for PostgreSQL.
const (
	stored    = "path: C:\\new\nrule: '^\\d+\\.\\d+$'\n"
	storedSQL = "'path: C:\\new\nrule: ''^\\d+\\.\\d+$''\n'"
)

// postgresTools are scripts in the styles of tools for PostgreSQL, and of people.
var postgresTools = map[string]string{
	"Navicat": `/*
 Source Server Type    : PostgreSQL
*/
DROP SEQUENCE IF EXISTS "public"."config_info_id_seq";
CREATE SEQUENCE "public"."config_info_id_seq" INCREMENT 1 START 1;
DROP TABLE IF EXISTS "public"."config_info";
CREATE TABLE "public"."config_info" (
  "id" int8 NOT NULL DEFAULT nextval('config_info_id_seq'::regclass),
  "data_id" varchar(255) COLLATE "pg_catalog"."default" NOT NULL,
  "group_id" varchar(128) COLLATE "pg_catalog"."default" DEFAULT NULL::character varying,
  "content" text COLLATE "pg_catalog"."default" NOT NULL,
  "tenant_id" varchar(128) COLLATE "pg_catalog"."default" DEFAULT ''::character varying
)
;
ALTER TABLE "public"."config_info" OWNER TO "nacos";
COMMENT ON COLUMN "public"."config_info"."content" IS 'content';
BEGIN;
INSERT INTO "public"."config_info" VALUES (1, 'a', 'G', ` + storedSQL + `, '');
COMMIT;
SELECT setval('"public"."config_info_id_seq"', 2, true);
ALTER TABLE "public"."config_info" ADD CONSTRAINT "config_info_pkey" PRIMARY KEY ("id");`,
	"DataGrip": `INSERT INTO public.config_info (id, data_id, group_id, content) VALUES (1, 'a', 'G', e'path: C:\\new
rule: \'^\\d+\\.\\d+$\'
');`,
	"DBeaver": "INSERT INTO public.config_info (data_id,group_id,\"content\",gmt_create) VALUES\n\t ('a','G'," + storedSQL + ",'2025-01-01 00:00:00.000');",
	"casts":   dumpInsert + "('a'::character varying(9), 'G', " + storedSQL + "::text) ON CONFLICT (data_id) DO NOTHING;",
	"dollars": dumpInsert + "('a', 'G', $yml$" + stored + "$yml$);",
	"numbers": dumpInsert + `('a', 'G', E'\160\x61\u0074\U00000068: C:\\new\nrule: ''^\\d+\\\.\\d+$''\12');`,
	"edits": `TRUNCATE "config_info" RESTART IDENTITY; ALTER TABLE config_info ADD COLUMN IF NOT EXISTS note text;` + dumpInsert + "('a', 'G', 'x'), ('b', 'G', 'x');" +
		"DELETE FROM config_info WHERE data_id = 'b'; UPDATE config_info SET content = " + storedSQL + " WHERE data_id = 'a';",
}

func TestScriptsForPostgresKeepTheirBackslashes(t *testing.T) {
	for name, script := range postgresTools {
		for _, script := range []string{script, strings.ReplaceAll("-- it's converted\n"+script, "\n", "\r\n")} {
			if got := describeDump(script); got != "G/a="+stored || !isDumpText(script) {
				t.Errorf("%s: got %q, or it isn't detected", name, got)
			}
		}
	}
	if got := describeDump(dumpInsert + `('a', 'G', E'\ud83d\ude00')`); got != "G/a=😀" {
		t.Errorf("surrogate pair: got %q", got)
	}
}

func TestDialectNeedsEvidence(t *testing.T) {
	row := func(name, literal, hashed string) string {
		return fmt.Sprintf("INSERT INTO config_info (data_id, group_id, content, md5) VALUES ('%s', 'G', '%s', '%s');\n", name, literal, config.MD5([]byte(hashed)))
	}
	const literal, escaped = `C:\new`, "C:\new"
	edited, asks := row("a", literal, "before an edit"), errDialect.Text
	for _, c := range []struct {
		name         string
		dialect      sqldump.Dialect
		script, want string
	}{
		{"md5 of PostgreSQL", "", row("a", literal, literal), "G/a=" + literal},
		{"md5 of MySQL", "", row("a", literal, escaped), "G/a=" + escaped},
		{"md5 of another row", "", edited + row("b", literal, literal), "G/a=" + literal + "|G/b=" + literal},
		{"md5 that fits both", "", edited + row("b", "x", "x"), asks},
		{"contradiction", "", row("a", literal, literal) + row("b", literal, escaped), asks},
		{"CRLF in a file with LF", "", row("a", "x\r\ny", "x\r\ny"), "G/a=x\r\ny"},
		{"CRLF in a file of Windows", "", "--\r\n" + row("a", "x\r\ny", "x\r\ny") + row("b", "x\ny", "x\ny"), "G/a=x\r\ny|G/b=x\ny"},
		{"no evidence", "", edited, asks},
		{"named PostgreSQL", sqldump.Postgres, edited, "G/a=" + literal},
		{"named MySQL", sqldump.MySQL, edited, "G/a=" + escaped},
		{"name in backticks", "", edited + "DROP TABLE `t`;", "G/a=" + escaped},
		{"comment of mysqldump", "", "/*!40101 SET NAMES utf8 */;" + edited, "G/a=" + escaped},
		{"setting of MySQL", "", "SET NAMES utf8mb4;" + edited, "G/a=" + escaped},
		{"escaped quote", "", dumpInsert + `('a', 'G', 'it\'s\n')`, "G/a=it's\n"},
		{"final backslash", "", dumpInsert + `('a', 'G', 'C:\')`, `G/a=C:\`},
		{"backslash in another table", "", dumpRow + `INSERT INTO users VALUES ('a\b');`, "G/a=x"},
		{"unsupported in MySQL", "", edited + "ALTER TABLE config_info CHANGE a b text;", asks},
		{"unsupported in PostgreSQL", "", edited + "CALL refresh();", asks},
	} {
		if got := describeDumpAs(c.dialect, c.script); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestDumpNamesTablesThatStayBehind(t *testing.T) {
	script := dumpRow + "INSERT INTO ai_resource VALUES (1); INSERT INTO orders VALUES (1); INSERT INTO users VALUES (1); CREATE TABLE roles (a int);"
	d, err := OpenDump(strings.NewReader(script), int64(len(script)), "", Limits{})
	if err != nil || !slices.Equal(d.Unread, []string{"ai_resource", "users"}) {
		t.Errorf("%+v, %v", d, err)
	}
}
