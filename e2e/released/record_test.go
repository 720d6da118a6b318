package released

import (
	"database/sql"
	"flag"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/postgrestest"
)

// To add a release, append it to `releases`, create its folder in testdata, and store and use its new kinds of data as
// version10_test.go does. Then run, at its commit:
//
//	go test ./e2e/released -run Interfaces -record-offer
//	go test ./e2e/released -run Record -parallel 3 -record-data /path/to/its/nacre
//
// Never record an earlier release again to make a test pass.
var recordData = flag.String("record-data", "", "binary of the last release, which writes that release's test data")

// A recording server may connect only to recordingNetwork, so that it doesn't probe the made-up addresses of persistent
// instances. The replicas run in that network, and the receivers of notifications at recordingIP.
const recordingNetwork, recordingIP = "127.1.0.0/16", "127.1.0.1"

// psqlCommand matches the lines of pg_dump that aren't SQL.
var psqlCommand = regexp.MustCompile(`(?m)^\\(un)?restrict .*\n`)

func TestRecordInEachStorage(t *testing.T) {
	if *recordData == "" {
		t.Skip("only for a release")
	}
	r := releases[len(releases)-1]
	r.write(t, "master.key", execute(t, *recordData, "secrets", "new-key"))
	// These come first, because tests open them at a time that the other recordings set.
	r.recordOlderFolder(t)
	r.recordLostChanges(t)
	r.recordRestoredFolder(t)
	for name, storage := range map[string]string{"folder": ofFolder, "mysql": ofMySQL, "postgres": ofPostgres} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r.record(t, storage)
		})
	}
}

// record stores all kinds of data in one storage.
func (r release) record(t *testing.T, storage string) {
	dir, dsn := t.TempDir(), ""
	var args []string
	switch storage {
	case ofMySQL:
		dsn = mariadbtest.Shared(t).Database(t)
	case ofPostgres:
		dsn = postgrestest.Shared(t).Database(t)
	}
	if dsn != "" {
		args = process.DatabaseArgs(dsn)
	}
	p, admin := r.startRecording(t, filepath.Join(dir, "data"), args...)
	paths := storeVersion1(admin)
	f, more := storeVersion2(admin)
	more = append(more, storeVersion3(admin, &f)...)
	more = append(more, storeVersion4(admin)...)
	more = append(more, storeVersion5(admin)...)
	more = append(more, storeVersion6(admin, &f)...)
	more = append(more, storeVersion7(admin, &f)...)
	more = append(more, storeVersion8(admin, &f)...)
	more = append(more, storeVersion9(admin, &f, dsn)...)
	more = append(more, storeVersion10(admin, &f)...)
	f.StoredMs = time.Now().UnixMilli()
	var answers []exchange
	for _, path := range append(paths, more...) {
		answers = append(answers, exchange{path, getBody(t, p.URL+path, admin.token)})
	}
	r.write(t, "answers"+storage+".json", jsonOf(t, answers))
	r.write(t, "facts"+storage+".json", jsonOf(t, f))
	switch storage {
	case ofMySQL:
		p.Terminate(t)
		r.write(t, "mysql.sql", dump(t, dsn))
	case ofPostgres:
		p.Terminate(t)
		r.write(t, "postgres.sql", psqlCommand.ReplaceAll(execute(t, "pg_dump", "--inserts", "--no-owner", dsn), nil))
	default:
		execute(t, *recordData, "backup", filepath.Join(dir, "everything.gz"), "--server", p.URL, "--user", "nacos")
		execute(t, *recordData, "export", "--out", filepath.Join(dir, "public.zip"), "--server", p.URL, "--user", "nacos")
		p.Terminate(t)
		execute(t, "cp", filepath.Join(dir, "everything.gz"), filepath.Join(dir, "public.zip"), r.path(""))
		execute(t, "tar", "-czf", r.path("data.tgz"), "-C", dir, "data")
	}
}

// startRecording starts the release's binary on a data folder, and logs in as its administrator.
func (r release) startRecording(t *testing.T, dir string, args ...string) (*process.Process, client) {
	t.Helper()
	args = append([]string{"--auth", "on", "--master-key-file", r.path("master.key"), "--probe-networks", recordingNetwork}, args...)
	p := process.Start(t, process.Config{Binary: *recordData, Dir: dir, Args: args, Env: []string{"NACRE_ADMIN_PASSWORD=" + password}})
	return p, clientOf(t, p.URL, "nacos")
}

func (r release) write(t *testing.T, file string, content []byte) {
	t.Helper()
	if err := os.WriteFile(r.path(file), content, 0o644); err != nil {
		t.Fatal(err)
	}
}

// execute runs a program that must succeed, and returns its output.
func execute(t *testing.T, name string, args ...string) []byte {
	t.Helper()
	c := exec.Command(name, args...)
	c.Env, c.Stderr = append(os.Environ(), "NACRE_PASSWORD="+password), os.Stderr
	out, err := c.Output()
	if err != nil {
		t.Fatalf("%s %v: %v\n%s", name, args, err, out)
	}
	return out
}

// storeVersion1 stores the kinds of data that all releases have, and returns the paths that show them.
func storeVersion1(c client) []string {
	c.ok("POST /nacre/v1/namespaces", `{"id":"dev","name":"Development","desc":"For trying things"}`)
	const put = "PUT /nacre/v1/config?group=shop&dataId="
	for port := 8081; port <= 8083; port++ {
		c.ok(put+"app.yml&comment=next+port", fmt.Sprintf(`{"content":"port: %d\nname: 购物 🛒\n","type":"yaml","desc":"Shop","appName":"shop","tags":["eu","web"],"owner":"team-a"}`, port))
	}
	c.ok(put+"crlf.properties", `{"content":"a=1\r\npassword=hunter2\r\n","type":"properties"}`)
	c.ok(put+"cipher-aes-db.yaml", `{"content":"password: secret\n","type":"yaml"}`)
	c.ok(put+"canary.txt", `{"content":"for all"}`)
	for _, rule := range []string{`"ips":"192.0.2.7"`, `"tag":"blue"`, `"labels":"region=hz"`, `"percent":20`} {
		c.ok(put+"canary.txt", `{"content":"for some","gray":{`+rule+`}}`)
	}
	c.ok("POST /nacos/v1/cs/configs", "group=shop&dataId=v1.properties&content=a%3D1&type=properties&use=u&effect=e&schema=s&config_tags=old")
	c.ok(put+"gone.json", `{"content":"{}","type":"json"}`)
	c.ok("DELETE /nacre/v1/config?group=shop&dataId=gone.json", "")
	c.ok("PUT /nacre/v1/config?namespace=dev&dataId=odd.name.xml", `{"content":"<a/>"}`)
	c.ok("POST /nacos/v1/cs/capacity", "group=shop&quota=50&maxSize=100000")
	addUser(c, "reader", "dev:*:*", "r")
	const db = "serviceName=db&groupName=shop"
	c.ok("POST /nacos/v1/ns/instance", db+"&ip=192.0.2.10&port=3306&ephemeral=false&weight=2&metadata="+url.QueryEscape(`{"zone":"a"}`))
	c.ok("PUT /nacos/v1/ns/service", db+"&protectThreshold=0.5&metadata="+url.QueryEscape(`{"team":"data"}`))
	c.ok("PATCH /nacre/v1/naming/override?group=shop&service=db&ip=192.0.2.10&port=3306", `{"weight":7}`)
	c.ok("POST /nacre/v1/locks", `{"key":"migration","owner":"job-1","leaseMs":1800000}`)
	const search = "?search=accurate&pageNo=1&pageSize=20"
	paths := []string{
		"/nacre/v1/namespaces", "/nacre/v1/configs?namespace=public&size=100", "/nacre/v1/configs?namespace=dev&size=100", "/nacre/v1/config?namespace=dev&dataId=odd.name.xml",
		"/nacre/v1/history?group=shop&dataId=app.yml", "/nacre/v1/history/2", "/nacre/v1/versions?group=shop&dataId=app.yml", "/nacre/v1/versions?group=shop&dataId=gone.json", "/nacre/v1/deleted",
		"/nacos/v1/cs/configs?dataId=crlf.properties&group=shop", "/nacos/v1/cs/configs?dataId=v1.properties&group=shop&show=all",
		"/nacos/v1/cs/history" + search + "&dataId=gone.json&group=shop", "/nacos/v1/cs/capacity?group=shop",
		"/nacos/v1/auth/users" + search, "/nacos/v1/auth/roles" + search, "/nacos/v1/auth/permissions" + search,
		"/nacos/v1/ns/instance/list?" + db, "/nacos/v1/ns/instance?ip=192.0.2.10&port=3306&" + db, "/nacos/v1/ns/service?" + db,
		"/nacre/v1/naming/overrides?group=shop&service=db", "/nacre/v1/locks",
	}
	for _, id := range []string{"app.yml", "crlf.properties", "cipher-aes-db.yaml", "canary.txt", "v1.properties"} {
		paths = append(paths, "/nacre/v1/config?group=shop&dataId="+id)
	}
	return paths
}

func addUser(c client, name, resource, action string) {
	c.ok("POST /nacos/v1/auth/users", "username="+name+"&password="+url.QueryEscape(passwordOf(name)))
	c.ok("POST /nacos/v1/auth/roles", "username="+name+"&role="+name)
	c.ok("POST /nacos/v1/auth/permissions", "role="+name+"&resource="+resource+"&action="+action)
}

// storeVersion2 stores the kinds of data that format version 2 added.
func storeVersion2(admin client) (f facts, paths []string) {
	t, base := admin.t, admin.base
	addUser(admin, "anna", "*:*:*", "rw")
	addUser(admin, "bob", "*:*:*", "rw")
	addUser(admin, "carla", "*:*:*", "v")
	anna, bob := clientOf(t, base, "anna"), clientOf(t, base, "bob")

	const token = `"(nacre_[a-z0-9]{43})"`
	expires := time.Now().AddDate(1, 0, 0).UnixMilli()
	f.Token = admin.find(admin.ok("POST /nacre/v1/tokens", fmt.Sprintf(`{"name":"ci","owner":"anna","access":"read","namespaces":["dev"],"expiresMs":%d}`, expires)), token)
	revoked := admin.ok("POST /nacre/v1/tokens", `{"name":"leaked","owner":"anna","access":"write"}`)
	f.RevokedToken = admin.find(revoked, token)
	admin.ok("DELETE /nacre/v1/tokens/"+admin.find(revoked, `"id":"([^"]+)"`), "")

	console, page := signIn(t, base, "carla", "")
	page = console.ok("POST /console/account/two-factor",
		console.hidden(page, "csrf")+"&secret="+appSecret+"&code="+appCode(t, time.Now())+"&password="+url.QueryEscape(passwordOf("carla")))
	f.RecoveryCode = console.find(page, `<li><code>([a-z0-9-]+)<`)
	console, page = signIn(t, base, "nacos", "")
	console.ok("POST /console/settings/users/two-factor/policy", console.hidden(page, "csrf")+"&who=admins")
	console, _ = signIn(t, base, "anna", "")
	const shop = "?ns=public&group=shop&dataId=app.yml"
	page = console.ok("GET /console/config/edit"+shop, "")
	console.ok("POST /console/draft"+shop, console.hidden(page, "csrf")+"&"+console.hidden(page, "base")+"&version=0&type=yaml&owner=team-draft&content=name:+unfinished+draft")

	admin.ok("PUT /nacre/v1/schemas/ports", `{"desc":"Valid ports","namespaces":["public"],"dataId":"app*.yml","enforced":true,`+
		`"schema":"{\"properties\":{\"port\":{\"maximum\":65535}}}"}`)

	anna.ok("PUT /nacre/v1/config?group=set&dataId=changed", `{"content":"before the set"}`)
	f.ChangeSet = anna.find(anna.ok("POST /nacre/v1/changes?comment=together",
		`{"changes":[{"group":"set","dataId":"changed","content":"in the set","owner":"team-b"},{"group":"set","dataId":"added","content":"new"}]}`), `"set":"([^"]+)"`)

	admin.ok("POST /nacre/v1/namespaces", `{"id":"prod","name":"Production"}`)
	admin.ok("PUT /nacre/v1/approvals?namespace=prod&required=true", "")
	approve := "action=approve&text=fine"
	for i, request := range []struct {
		name    string
		actions []string
	}{
		{"published", []string{approve, "action=publish"}},
		{"open", []string{"action=comment&text=why%3F&change=1"}},
		{"approved", []string{approve}},
		{"rejected", []string{"action=reject&text=no"}},
		{"scheduled", []string{approve, fmt.Sprint("action=schedule&publishMs=", time.Now().AddDate(0, 0, 7).UnixMilli())}},
	} {
		anna.ok("POST /nacre/v1/requests?namespace=prod&comment="+request.name, fmt.Sprintf(`{"changes":[{"group":"DEFAULT_GROUP","dataId":%q,"content":"content of %[1]s"}]}`, request.name))
		path := fmt.Sprint("/nacre/v1/requests/", i+1)
		for _, action := range request.actions {
			bob.ok("POST "+path+"?"+action, "")
		}
		paths = append(paths, path)
	}
	onCall := admin
	onCall.reason = "outage"
	onCall.ok("PUT /nacre/v1/config?namespace=prod&dataId=emergency", `{"content":"without approval"}`)

	address, _ := startWebhook(t, recordingIP)
	f.WebhookKey = admin.find(admin.ok("PUT /nacre/v1/notifications/hook",
		`{"kind":"webhook","events":["node.down"],"namespaces":["prod"],"language":"zh","url":"`+address+`"}`), `"key":"(whsec_[^"]+)"`)
	admin.ok("POST /nacre/v1/notifications/hook/test", "")
	await.True(t, "the notification is delivered", func() bool {
		return strings.Contains(admin.ok("GET /nacre/v1/notifications/hook/deliveries", ""), `"delivered"`)
	})
	return f, append(paths,
		"/nacre/v1/tokens?user=anna", "/nacre/v1/schemas", "/nacre/v1/schemas/ports", "/nacre/v1/changes?set="+f.ChangeSet, "/nacre/v1/config?group=set&dataId=changed",
		"/nacre/v1/approvals", "/nacre/v1/requests?namespace=prod", "/nacre/v1/config?namespace=prod&dataId=published",
		"/nacre/v1/versions?namespace=prod&dataId=published", "/nacre/v1/versions?namespace=prod&dataId=emergency",
		"/nacre/v1/notifications/hook", "/nacre/v1/notifications/hook/deliveries", "/nacre/v1/secrets/keys")
}

// dump returns statements that recreate all tables of a database.
func dump(t *testing.T, dsn string) []byte {
	db, err := sql.Open("mysql", dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	query := func(statement string) (all [][]sql.NullString) {
		rows, err := db.QueryContext(t.Context(), statement)
		if err != nil {
			t.Fatal(err)
		}
		defer rows.Close()
		columns, err := rows.Columns()
		for err == nil && rows.Next() {
			row, to := make([]sql.NullString, len(columns)), make([]any, len(columns))
			for i := range row {
				to[i] = &row[i]
			}
			all, err = append(all, row), rows.Scan(to...)
		}
		if err != nil || rows.Err() != nil {
			t.Fatal(err, rows.Err())
		}
		return all
	}
	var out []byte
	escape := strings.NewReplacer(`\`, `\\`, "'", `\'`, "\n", `\n`, "\r", `\r`, "\x00", `\0`)
	for _, table := range query("SHOW TABLES") {
		name := "`" + table[0].String + "`"
		out = fmt.Appendf(out, "%s;\n", query("SHOW CREATE TABLE " + name)[0][1].String)
		for _, row := range query("SELECT * FROM " + name) {
			values := make([]string, len(row))
			for i, v := range row {
				switch {
				case !v.Valid:
					values[i] = "NULL"
				case utf8.ValidString(v.String):
					values[i] = "'" + escape.Replace(v.String) + "'"
				default:
					values[i] = fmt.Sprintf("X'%x'", v.String)
				}
			}
			out = fmt.Appendf(out, "INSERT INTO %s VALUES (%s);\n", name, strings.Join(values, ","))
		}
	}
	return out
}
