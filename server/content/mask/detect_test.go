package mask

import (
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/content/format"
)

// checkMarked checks that exactly the parts of a content between « and » are hidden, and that they are restored.
func checkMarked(t *testing.T, r *Rules, typ Type, marked string) {
	t.Helper()
	text := strings.NewReplacer("«", "", "»", "").Replace(marked)
	got := r.Hide(typ, []byte(text))
	if want := regexp.MustCompile(`«[^»]*»`).ReplaceAllString(marked, Placeholder); placeholders.ReplaceAllString(string(got), Placeholder) != want {
		t.Errorf("%s: got\n%s\nwant\n%s", typ.declared, got, want)
	}
	v := Version{Type: typ, Text: []byte(text), Revision: 1}
	if quick, located := r.Show(v), r.read(v).show(); string(quick) != string(located) {
		t.Errorf("%s: Show has %s, but with all places it is %s", typ.declared, quick, located)
	}
	if back, err := r.restore(typ, []byte(string(got)+"\n"), []byte(text)); err != nil || string(back) != text+"\n" {
		t.Errorf("%s: %s is restored as %s: %v", typ.declared, text, back, err)
	}
}

func TestKeysAreJudgedByTheirWords(t *testing.T) {
	for _, typ := range []format.Type{format.Properties, format.Text} {
		for key := range strings.FieldsSeq(`jwtSignKey encodeKey mch-key api-v3-key APIKey aeskey jwt.key minio_pass dbpass pwd passWord sk appSecret accessKeySecret
			password2 db.password.0 passwords.db PASSWORD_ADMIN token.value private-key-pem redis.auth mima 数据库密码 server.identity.value`) {
			checkMarked(t, Default(), Only(typ), key+"=«123456»\n")
		}
		for line := range strings.FieldsSeq(`token.expireTime=7200000 sa-token.timeout=-1 password.minLength=8 max-tokens=4096 token-expire=30m token.renew=PT1H
			token.header=Authorization token-uri=http://h/token public-key=MIIB0123456789 cache-key=users
			mq.route-key=order.created.v1 mq.bindingKey=order.created.v1 sa-token.token-name=satoken token.jwtFileName=jwt.jks token.header-name=X-Token
			token.name=«abcdef» secret.user-name=«abcdef» passwords.token-name=«abcdef» route-secret-key=«abc» key=name bypass=all auth.host=h password=${A:} password=${A:${B}}
			mapKey=«a81bc81bdead4e5d» token.expire=«abc» password=«${A:123}» a=${DB_PASSWORD:«123»}/b`) {
			checkMarked(t, Default(), Only(typ), line+"\n")
		}
	}
}

func TestSecretsAreFoundInsideValues(t *testing.T) {
	const begin, end = "-----BEGIN PGP PRIVATE KEY BLOCK-----", "-----END PGP PRIVATE KEY BLOCK-----"
	for typ, list := range map[format.Type][]string{
		format.Properties: {
			`a=jdbc\:mysql\://h/db?user\=u&password\=«p\#1»&ssl\=true`, `#a=redis\://u\:«p»@h`, `a=amqp://u:«p@s/s#?»@h/v?x=a@b`, `a=mysql://u:«12/3»@h/db`,
			`a=http://u:«p»@h/e,http://u:«q»@i/e`, `a=http://u:${PW}@h:80/a`, `a=u:«p=@/»@tcp(h)/db`, `a=scott/«tiger»@h:1521/x`, `a=jdbc:oracle:oci:u/«"p@s"»@tns`,
			`a=Server=h; Pwd=«a b'c»;x=1`, `a=Driver=d;PWD=«{a;b}»;x=1`, `a=https://hooks.slack.com/services/«T01/B02/abcDEF123»`, `a=https://«0123456789abcdef»@h/1`,
			`a=https://h/send?key=«693a91f6-7a4b»`, `a=Authorization, Bearer «abc.123.def456»`, "a=" + begin + "\\n«AAAA\\n\\\n  BBBB»\\n" + end, `a=app:1@sha256:12ab`,
			`a=redis://«p»@h:6379`, `a=rediss-sentinel://«p»@h,i/0`, `a=nats://«t»@h`, `a=redis://${PW}@h`, `a=ssh://git@h/a`,
			"#password=«p»\nempty=", `a=http://auth:80/x`, `a=auth:80`, `title=Password reset`, `jwt.config.key=«k»`,
		},
		format.JSON: {
			`{"a": "redis:\/\/u:«p\\q»@h"}`, `{"a": "http://h?u=1\u0026password=«p»\u0026b=2"}`, `{"a": "x required password=\"«p q»\";"}`,
			`{"a": "{\"pwd\":\"«p»\",\"b\":1}"}`, `{"a": ["` + begin + `", "«AAAA»", "` + end + `", "b"]}`,
		},
		format.XML: {
			`<a u="jdbc:mysql://h?u=1&amp;password=«p&lt;»&amp;b=2"/>`, `<a><![CDATA[http://h?u=1&password=«p»]]></a>`,
			`<a><p name="user" value="u"/><p name="jwtSignKey" value="«k»"/><p name="token.ttl" value="600"/></a>`,
			`<a><param-name>dbPass</param-name><param-value>«p»</param-value></a>`,
		},
		format.YAML: {
			"a: [--requirepass, «p», --port, 1]", "a: redis-server --requirepass «p»", "password: \"«p»\"# c", "a: 'redis://u:«p»@h'# c", "- {name: password, value: \"«p»\"# c\n  }", "a:\n- DB_PASS=«p»", "# 旧密码：«p»\na: 1",
			"filters:\n- AddRequestHeader=X-Api-Key, «K3y9fQ2xLm7Zp0aB»\n- StripPrefix=1", "a: ['SetRequestHeader=Authorization,«abc def»', b]",
			"a: AddRequestParameter=token, «abcdef»", "a: Header=X-Token, «abcdef» # c", "a: AddRequestHeader=Authorization, Bearer «abc.123.def456»",
			"a: AddRequestHeader=X-Source, gateway", "a: AddRequestHeader=X-Api-Key, ${KEY}", "a: RemoveRequestHeader=X-Token", "a: Query=token",
			"# - AddRequestHeader=X-Api-Key, «K3y9fQ2xLm7Zp0aB»\na: 1",
			"# " + begin + "\n# «AAAA»\n# " + end + "\n# b\na: 1", "a: |\n  " + begin + "\n  «AAAA\n  BBBB»\n  " + end + "\n  b",
		},
		format.TOML: {`a = """redis://u:«p»@h"""`, `a = '''h?password=«p»'''`},
		format.Text: {
			`u=http://h?a=1&amp;password=«p»&amp;b=2`, `curl -H Authorization: «Bearer p» h`, `{"pwd":"«p»","k":"` + begin + `\n«AAAA»\n` + end + `","sk":"«q»"}`,
			"private-key: " + begin + "\n«AAAA»\n" + end,
		},
	} {
		for _, marked := range list {
			checkMarked(t, Default(), Only(typ), marked+"\n")
		}
	}
}

func TestListsAddToTheBuiltInNames(t *testing.T) {
	const listed = "*password, *passwords, *passwd, *pwd, *passphrase, pass, *secret, *secrets, *secretkey, *token, *tokens, *apikey, " +
		"*accesskey, *privatekey, *signingkey, *encryptionkey, encrypt.key, *credential, *credentials, authorization, requirepass, masterauth"
	for list, marked := range map[string]string{
		"+code, !a.sk":    "code.ttl=«1»\na.sk=x\nsk=«x»\n",
		"code":            "code=«1»\npassword=«x»\n",
		"!a.sk":           "a.sk=x\nsk=«x»\n",
		listed + ", code": "code=«1»\nsk=«x»\ntoken.ttl=600\n",
	} {
		r, err := ParseRules(list)
		if err != nil {
			t.Fatalf("%s: %+v, %v", list, r, err)
		}
		checkMarked(t, r, Only(format.Properties), marked)
	}
}

func TestNamesOfContentsAreJudgedLikeKeys(t *testing.T) {
	for name, list := range map[string][]string{
		"store.db.password": {"«Tq7mZ4»", "«Zm9vYg==»", "«aX3=#9 f»", "«{cipher}ab»", "«123456»", "«redis://u:p@h»", "${DB_PASSWORD}", "one\ntwo"},
		"jwt-secret.txt":    {" «abc»"},
		"ruoyi-auth":        {"server.port=8080", "timeout = 30", "port: 80", `{"port": 80}`, "password=«abc»"},
		"secret.properties": {"abc"},
		"store.db.user":     {"seata"},
		"store.db.url":      {"jdbc:mysql://h/db?password=«abc»"},
		"token.expire":      {"7200"},
	} {
		for _, marked := range list {
			for _, typ := range []format.Type{format.Text, format.YAML} {
				checkMarked(t, Default(), Named(Either(typ), name), marked)
			}
		}
	}
}

func TestListsAboutSecretsAreVisible(t *testing.T) {
	checkMarked(t, Default(), Only(format.YAML), `authorization-grant-types: [authorization_code, refresh_token]
token:
  signing-algorithms: [RS256]
  scopes: [openid]
  whites: [/login, /api/v1/**]
  others: [«abcdef», «/9j4AAQSkZJRgAB1»]
token-urls: [https://a.example.com/token]
tokens: [«abcdef»]
secrets:
  types: «abcdef»
`)
}

func TestSecretBeforeACommentKeepsItsSingleQuotes(t *testing.T) {
	const text = "password: 'p\\q'# old\nport: 1\n"
	hidden := string(Default().Hide(Only(format.YAML), []byte(text)))
	back, err := Default().restore(Only(format.YAML), []byte(hidden+"a: 1\n"), []byte(text))
	if hidden != "password: \"((hidden))\"# old\nport: 1\n" || string(back) != text+"a: 1\n" || err != nil {
		t.Errorf("hidden as %q, and restored as %q: %v", hidden, back, err)
	}
}

func TestGatewayArgumentsAreHiddenInBothForms(t *testing.T) {
	for _, marked := range []string{
		"- name: Header\n  args:\n    header: X-Token\n    regexp: «abcdef»\n", "- name: Query\n  args:\n    param: token\n    regexp: «abc.*»\n",
		"- name: Cookie\n  args:\n    name: token\n    regexp: «abcdef»\n", "- args:\n    _genkey_0: X-Token\n    _genkey_1: «abcdef»\n",
		"- name: RewriteRequestParameter\n  args:\n    name: api_key\n    replacement: «abcdef»\n", "- RewriteRequestParameter=token,«abcdef»\n",
		"- args:\n    header: X-Region\n    regexp: east\n", "- args:\n    header: Authorization\n    regexp: .+\n",
		"- Header=Authorization, .+\n", "- Header=X-Token, \\d{6}\n", "- Header=Authorization, Bearer [A-Za-z0-9.]+\n", "- Query=token, ^\\w+$\n",
		"- Header=X-Token, «(abcdef|ghijkl)+»\n", "- AddRequestHeader=X-Token, «.+»\n",
	} {
		checkMarked(t, Default(), Only(format.YAML), marked)
		checkMarked(t, Default(), Only(format.Text), marked)
	}
	checkMarked(t, Default(), Only(format.YAML), "args: {regexp: «abcdef», header: X-Token}")
	checkMarked(t, Default(), Only(format.Properties), "r[0].predicates[0].args.header=X-Token\nr[0].predicates[0].args.regexp=«abcdef»")
}

func TestValuesOfPairsAreHiddenAndRestored(t *testing.T) {
	r := Default()
	for _, c := range []struct{ key, value, hidden, edited, restored string }{
		{"user.password", "a b\nc", Placeholder, Placeholder, "a b\nc"},
		{"user.password", "Tulip", Placeholder, "x" + Placeholder, ""},
		{"zone", "a", "a", Placeholder, ""},
		{"url", "http://u:Tulip@a/", "http://u:((hidden))@a/", "http://u:((hidden))@b/", "http://u:Tulip@b/"},
		{"params", `{"token":"Tulip","n":1}`, `{"token":"((hidden))","n":1}`, `{"token":"((hidden))","n":2}`, `{"token":"Tulip","n":2}`},
		{"methods", "getToken,login", "getToken,login", Placeholder, ""},
	} {
		if got := r.HideValue(c.key, c.value); got != c.hidden {
			t.Errorf("%s=%s is shown as %s, want %s", c.key, c.value, got, c.hidden)
		}
		if got, ok := r.RestoreValue(c.key, c.edited, c.value); ok != (c.restored != "") || ok && got != c.restored {
			t.Errorf("%s=%s is restored as %q, %t; want %q", c.key, c.edited, got, ok, c.restored)
		}
	}
}

func TestSecretsThatLackQuotesAreHidden(t *testing.T) {
	for _, marked := range []string{
		"db:\n  password: «!Qaz2wsx»\n  port: 1", "password: «&Qaz2wsx» # c\nport: 1", "password: «{Qaz2wsx}»", "- password: «!Qaz2wsx»",
		"password: «!Qaz2wsx»\n\n# c\nport: 1",
		"host: !local", "password: !!null", "password:\nhost: &a",
	} {
		checkMarked(t, Default(), Only(format.YAML), marked)
	}
	checkMarked(t, Default(), Only(format.XML), `<a password=«"Qaz"wsx"» b="c"/>`)
}
