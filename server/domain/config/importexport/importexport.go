// Package importexport reads and writes the ZIP format of Nacos in both metadata versions, and maps the files of a
// folder to configurations.
//
// Archives are untrusted: their size and content are checked completely before the first configuration is
// written, and they are never unpacked into memory as a whole. Entries that aren't valid configurations are
// reported by name and reason.
package importexport

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
)

// Fault codes that have their own error code in the import and clone responses of Nacos.
const (
	CodeNamespaceAbsent fault.Code = "transferNamespaceAbsent" // 100001, v3 22001: namespace does not exist
	CodeMetadata        fault.Code = "transferMetadata"        // 100002: invalid metadata entry
	CodeNoValidData     fault.Code = "transferNoValidData"     // 100003: no entry is a valid configuration
	CodeBroken          fault.Code = "transferBroken"          // 100004: the ZIP is damaged
	CodeEmpty           fault.Code = "transferEmpty"           // 100005: no file, not an archive, or no entry group/dataId
	CodeNothingSelected fault.Code = "transferNothingSelected" // 100006: a clone without IDs
	CodeTooMuch         fault.Code = "transferTooMuch"         // more entries or bytes than the limits allow
	CodeSameName        fault.Code = "transferSameName"        // two copies would have the same name
	CodeMissingKey      fault.Code = "transferMissingKey"      // no data key for an encrypted configuration
)

// Limits are the size limits for archives. Zero values mean the defaults.
type Limits struct {
	// MaxEntries is the maximum number of entries. Default 100,000.
	MaxEntries int
	// MaxZIP is the maximum size in bytes of an archive for Import; 0 means no limit.
	MaxZIP int64
	// MaxUnpacked is the maximum unpacked size of an archive in bytes. Default 512 MiB.
	MaxUnpacked int64
	// MaxContent is the maximum size of one configuration in bytes. Default 10 MiB.
	MaxContent int
	// Loose reads an archive like a folder that people work in: links within it are followed, contents are decoded
	// as by DecodeEntry, and hidden files and editor backups are left out. Nacos' APIs read archives without it.
	Loose bool
	// Encoding is the encoding that the user has named for a loose archive or a dump.
	Encoding charset.Encoding
}

// WithDefaults returns l with the defaults in place of zero values.
func (l Limits) WithDefaults() Limits {
	if l.MaxEntries <= 0 {
		l.MaxEntries = 100_000
	}
	if l.MaxUnpacked <= 0 {
		l.MaxUnpacked = 512 << 20
	}
	if l.MaxContent <= 0 {
		l.MaxContent = 10 << 20
	}
	return l
}

// ParsePolicy parses the policy names of Nacos: ABORT, SKIP or OVERWRITE; "" means ABORT. It returns an
// Invalid fault for any other word.
func ParsePolicy(word string) (config.IfPresent, error) {
	switch word {
	case "", "ABORT":
		return config.Abort, nil
	case "SKIP":
		return config.Skip, nil
	case "OVERWRITE":
		return config.Overwrite, nil
	}
	return config.Abort, fault.New(fault.Invalid, "unknown policy %q, must be ABORT, SKIP or OVERWRITE", word)
}

// Name identifies a configuration within the namespace of the import, export or clone.
type Name struct {
	Group  string
	DataID string
}

// String returns group/dataId.
func (n Name) String() string { return n.Group + "/" + n.DataID }

// Pick selects a configuration to clone by its row ID, and names the copy. If the group or dataId is empty,
// the copy keeps that of the original.
type Pick struct {
	ID int64
	Name
}

// Failure is a configuration that was not written.
type Failure struct {
	Name
	// Fault is the reason. Nil means that the configuration exists and the policy was ABORT.
	Fault *fault.Error
}

// Reason says why part of an archive was not imported.
type Reason uint8

// The reasons.
const (
	// NotTwoParts: the path of an entry is not group/dataId.
	NotTwoParts Reason = iota
	// NotInMetadata: the metadata doesn't list the entry. With Limits.Loose, such an entry is imported.
	NotInMetadata
	// NotInFile: the metadata lists a configuration that the archive doesn't contain.
	NotInFile
	// Duplicate: a later entry with the same name replaces the entry.
	Duplicate
	// Illegal: the entry is not a valid configuration; Text has the reason.
	Illegal
	// Outside: the entry is outside the folder of the metadata.
	Outside
	// OtherMetadata: the entry is a metadata file, but another one is used.
	OtherMetadata
)

// String returns the reason as a sentence for the report.
func (r Reason) String() string {
	switch r {
	case NotTwoParts:
		return "the path is not group/dataId: configurations must be in a folder named after their group"
	case NotInMetadata:
		return "missing from the metadata"
	case NotInFile:
		return "listed in the metadata, but missing from the archive"
	case Duplicate:
		return "overridden by a later entry with the same name"
	case Outside:
		return "outside the folder of the metadata"
	case OtherMetadata:
		return "ignored metadata: another metadata file is used"
	}
	return "not a valid configuration"
}

// Unrecognized is a part of an archive that was not imported.
type Unrecognized struct {
	// Item is the printable path of the entry, or group/dataId of a metadata item.
	Item   string
	Reason Reason
	// Text explains an Illegal entry; it is "" for other reasons.
	Text string
	// Undecodable is set if the entry is Illegal because of its encoding.
	Undecodable *charset.Error
}

// Sentence returns the reason why u was not imported.
func (u Unrecognized) Sentence() string { return cmp.Or(u.Text, u.Reason.String()) }

// Report is the result of an import or clone.
type Report struct {
	// Succeeded is the number of configurations written.
	Succeeded int
	// Skipped lists configurations that already exist. With the policy ABORT, the
	// import stops at the first existing configuration, and Skipped also lists all configurations after it.
	Skipped []Name
	// Failed lists configurations that were rejected. With the policy ABORT, it includes the existing
	// configuration at which the import stopped.
	Failed       []Failure
	Unrecognized []Unrecognized
	// Ignored lists what was left out by a rule. It is only set for a loose import; see Limits.Loose.
	Ignored []Ignored
	// WithoutKey lists imported configurations that look encrypted but have no data key, so that applications
	// can't decrypt them. Succeeded includes them.
	WithoutKey []Name
}

// shown shortens an untrusted name to 300 bytes and makes it valid UTF-8, for JSON and logs.
func shown(name string) string {
	const most = 300
	if len(name) > most {
		return excerpt.LimitBytes(strings.ToValidUTF8(name, "\uFFFD"), most) + "…"
	}
	return strings.ToValidUTF8(name, "\uFFFD")
}

func emptyFault(format string, args ...any) error {
	return fault.New(fault.Invalid, format, args...).WithCode(CodeEmpty)
}

func tooMuch(format string, args ...any) error {
	return fault.New(fault.Limited, format, args...).WithCode(CodeTooMuch)
}

func metadataFault(format string, args ...any) error {
	return fault.New(fault.Invalid, "invalid metadata: %s", fmt.Sprintf(format, args...)).WithCode(CodeMetadata)
}
