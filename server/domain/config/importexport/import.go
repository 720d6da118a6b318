package importexport

import (
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/aescipher"
)

// IsEncrypted reports whether a dataId marks content that only clients can encrypt. SDKs recognize such a dataId by
// its prefix. The result is false for the aes plugin, because the server implements that encryption, too.
func IsEncrypted(dataID string) bool {
	return strings.HasPrefix(dataID, "cipher-") && !aescipher.Applies(dataID)
}

// MissingKey is the fault for replacing an encrypted configuration with content that has no data key.
var MissingKey = fault.New(fault.Conflict, "encrypted, but the data key for the new content is missing: applications could not decrypt it. "+
	"Export it again from a server that has the key, or use --allow-missing-keys (API: allowMissingKeys=true)").WithCode(CodeMissingKey)

// MissingKeyWarning is the warning for imported content that looks encrypted but has no data key.
const MissingKeyWarning = "looks encrypted (data ID starts with cipher-), but the data key is missing: applications cannot decrypt it"

// LosesKey reports whether publishing content with this MD5 and data key would replace the existing encrypted
// content with content that applications can't decrypt. `held` is the existing entry and may be nil.
func LosesKey(held *config.Entry, md5, dataKey string) bool {
	return held != nil && held.Opaque() && dataKey == "" && held.MD5 != md5
}

// IllegalItem describes an item of an archive that is no valid configuration, for the reason err.
func IllegalItem(n Name, err error) Unrecognized {
	return Unrecognized{Item: shown(n.String()), Reason: Illegal, Text: fault.TextOf(err)}
}

// NothingRead returns the fault for an archive without any valid entry. The fault contains the reason of the first
// Illegal entry. If no entry is Illegal, the fault has the code CodeEmpty, as in Nacos.
func NothingRead(left []Unrecognized) error {
	for _, u := range left {
		if u.Reason == Illegal {
			return fault.New(fault.Invalid, "the archive contains no valid configuration; %s: %s", u.Item, u.Text).WithCode(CodeNoValidData)
		}
	}
	return emptyFault("no entry of the form group/dataId is listed in the metadata")
}

// illegalName returns why a name is invalid for a configuration, or "" if it is valid. The path segments "." and
// ".." consist of allowed characters, but are rejected because the exported file would be unpacked outside its
// folder.
func illegalName(n Name) string {
	if dots(n.Group) || dots(n.DataID) {
		return "'.' and '..' are not valid names"
	}
	if err := resource.CheckKey(config.Key{Namespace: resource.DefaultNamespace, Group: n.Group, DataID: n.DataID}); err != nil {
		return strings.ToValidUTF8(err.Error(), "\uFFFD")
	}
	return ""
}

func dots(s string) bool { return s == "." || s == ".." }

// Request returns the request that publishes a content with this MD5 and d's attributes, without the content.
// `held` is the configuration to replace,
// or nil if there is none. Attributes that d lacks stay unchanged.
func Request(d *Description, namespace string, md5 string, held *config.Entry) config.PublishRequest {
	r := config.PublishRequest{
		Key:        config.Key{Namespace: namespace, Group: d.Group, DataID: d.DataID},
		Attributes: d.Attributes, Keep: config.AllFields &^ d.given, Note: config.Note{Kind: config.NoteImport},
	}
	if held == nil || held.Type == "" {
		r.Keep &^= config.FieldType
	}
	if held != nil && r.EncryptedDataKey == "" && held.Digest() == md5 {
		r.EncryptedDataKey = held.EncryptedDataKey
	}
	return r
}
