package source

import (
	"fmt"
	"net/url"
	"sync"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// Decode returns the text of a single file, which the user calls `name`. e is the value of --encoding.
func Decode(name string, file []byte, e charset.Encoding) (string, error) {
	text, err := importexport.DecodeFile(file, e)
	if err != nil {
		return "", fmt.Errorf("%s: %s", name, explain(err))
	}
	return string(text), nil
}

// explain returns the text of an error in reading a file. If the encoding is the cause, it adds what to do.
func explain(err error) string {
	text := err.Error()
	if fault.KindOf(err) != fault.Internal {
		text = fault.TextOf(err)
	}
	if cause := charset.ErrorOf(err); cause != nil {
		text += "; " + cause.Advice("--encoding")
	}
	return text
}

// Published returns Options.IsPublished for a namespace, which is given by its ID or name. If the server can't be asked,
// nothing counts as published, and the command's next request reports the reason.
func Published(env *command.Env, server *client.Client, namespace string) func(importexport.Name, []byte) bool {
	list := sync.OnceValue(func() map[importexport.Name]*client.ConfigRow {
		id, err := server.ExistingNamespace(env.Context(), namespace)
		if err != nil {
			return nil
		}
		all, _ := server.ListConfigs(env.Context(), url.Values{"namespace": {id}, "consistency": {"strong"}})
		rows := make(map[importexport.Name]*client.ConfigRow, len(all))
		for i := range all {
			rows[importexport.Name{Group: all[i].Group, DataID: all[i].DataID}] = &all[i]
		}
		return rows
	})
	return func(n importexport.Name, file []byte) bool {
		row := list()[n]
		if row == nil || !mask.Has(file) {
			return row != nil && row.MD5 == MD5(file)
		}
		// The MD5 of a content with hidden secrets isn't that of the exported file.
		current, err := server.ExistingConfig(env.Context(), row.Key())
		return err == nil && current.Content == string(file)
	}
}
