package golden

import (
	"bytes"
	"encoding/json"
)

// shownTypes maps rows to the configuration type that Nacre returns where Nacos fell back to text.
var shownTypes = map[string]string{"config-v1/get type=YAML": "yaml", "v2/config get beta": "json", "v2/config get tag": "json"}

// showType sets the expected Config-Type header for the rows in shownTypes.
func showType(w *row, a *recordedAnswer) bool {
	t, ok := shownTypes[w.file+"/"+w.Name]
	if ok {
		a.Headers = json.RawMessage(bytes.Replace(a.Headers, []byte(`"Config-Type": "text"`), []byte(`"Config-Type": "`+t+`"`), 1))
	}
	return ok
}

// restoreAttributes restores the attributes that Nacos cleared on update.
func restoreAttributes(v any) any {
	body := v.(map[string]any)
	body["type"], body["desc"], body["use"], body["effect"], body["schema"], body["tenant"] = "yaml", "d 描述", "u", "e", "s", ""
	return body
}

// restoreTypeAndDescription applies `edit`, if not nil, and then restores the type and description that Nacos
// cleared in a history entry.
func restoreTypeAndDescription(edit func(any) any) func(any) any {
	return func(v any) any {
		if edit != nil {
			v = edit(v)
		}
		visit(v, func(o map[string]any) {
			for name, value := range o {
				if value == `{"type":"text","config_tags":"x"}` {
					o[name] = `{"type":"yaml","config_tags":"x","c_desc":"dd"}`
				}
			}
		})
		return v
	}
}

// restoreServiceMetadata restores the metadata that Nacos cleared when the services of the group g3g were updated.
func restoreServiceMetadata(v any) any {
	for _, item := range page(v)["pageItems"].([]any) {
		if service := item.(map[string]any); service["groupName"] == "g3g" {
			service["metadata"] = map[string]any{"a": "1"}
		}
	}
	return v
}
