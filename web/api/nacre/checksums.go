package nacre

import (
	"reflect"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// hideChecksums replaces the MD5s in a response with substitutes for configurations whose secrets the user may not
// see; see nacos.Deps.ShownMD5. out is a pointer to the response.
func (a *api) hideChecksums(c *fiber.Ctx, out any) {
	if a.ClearAccessOf(c).May(auth.Read, auth.All(auth.Configs)) {
		return
	}
	k := config.Key{Namespace: nacos.Namespace(c.Query("namespace")), Group: c.Query("group", resource.DefaultGroup), DataID: c.Query("dataId")}
	eachChecksum(reflect.ValueOf(out), k, func(k config.Key, md5 string) string { return a.ShownMD5(c, k, md5) })
}

// answers is the import path of this package. eachChecksum only modifies structs declared here, because structs of
// other packages may be shared with the server's live data.
var answers = reflect.TypeFor[configBody]().PkgPath()

// eachChecksum recursively replaces the JSON fields md5 and wantMd5 in v. The checksums belong to configuration k,
// unless a struct in v names another configuration.
func eachChecksum(v reflect.Value, k config.Key, replace func(config.Key, string) string) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			eachChecksum(v.Elem(), k, replace)
		}
	case reflect.Slice:
		if e := v.Type().Elem().Kind(); e == reflect.Struct || e == reflect.Pointer {
			for i := range v.Len() {
				eachChecksum(v.Index(i), k, replace)
			}
		}
	case reflect.Struct:
		t := v.Type()
		if t.PkgPath() != answers {
			return
		}
		each := func(f func(name string, field reflect.Value)) {
			for i := range t.NumField() {
				if field := t.Field(i); field.IsExported() || field.Anonymous {
					name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
					f(name, v.Field(i))
				}
			}
		}
		each(func(name string, field reflect.Value) {
			if field.Kind() != reflect.String || field.String() == "" {
				return
			}
			switch name {
			case "namespace":
				k.Namespace = field.String()
			case "group":
				k.Group = field.String()
			case "dataId":
				k.DataID = field.String()
			}
		})
		each(func(name string, field reflect.Value) {
			if (name == "md5" || name == "wantMd5") && field.Kind() == reflect.String {
				field.SetString(replace(k, field.String()))
				return
			}
			eachChecksum(field, k, replace)
		})
	}
}
