// Package apierror has the error object of /nacre/v1, and the list of its codes.
package apierror

import (
	"slices"

	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/lock"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/schema"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// Code is a code that the API sends, with its meaning.
type Code struct {
	Name    fault.Code
	Meaning string
}

// Codes are an interface: programs decide by them. Faults with other codes are internal, and get the name of their kind.
var Codes = []Code{
	{fault.CodeUnknownPath, "the server has no such operation"},
	{fault.CodeUnknownParameter, "the operation has no such parameter"},
	{fault.CodeUnknownField, "the request body has an unknown field"},
	{fault.CodeConsoleOnly, "the address serves only the console"},
	{fault.CodeUnconfirmed, "the write may have taken effect, or may still do so"},
	{backup.CodeAwaited, "the server started without data, and waits for a restore"},
	{backup.CodeMayBeLost, "the configuration is missing on a server that may have lost its data"},
	{secret.CodeKeyMissing, "the server lacks the master key of a backup"},

	{auth.CodeLogin, "the login is missing or wrong"},
	{auth.CodeExpired, "the token has expired"},
	{auth.CodeForged, "the token is invalid"},
	{auth.CodeNeedsCode, "the user also needs a code of an authenticator app"},
	{auth.CodeLocked, "there were too many failed logins"},
	{auth.CodeMayNot, "a permission is missing"},
	{auth.CodePassword, "the new password isn't acceptable"},
	{auth.CodeExists, "the user already exists"},

	{namespace.CodeAbsent, "the namespace doesn't exist"},
	{namespace.CodeHidden, "the namespace doesn't exist, or you may not view it"},
	{namespace.CodeAmbiguous, "several namespaces have this name"},
	{namespace.CodeExists, "the namespace already exists"},

	{config.CodeAbsent, "the configuration doesn't exist"},
	{config.CodeRevisionAbsent, "the history doesn't have the revision"},
	{config.CodeCAS, "the configuration doesn't meet a condition of the write, such as its revision"},
	{ops.CodeReverts, "a file of a folder would revert a change that was made since it was last applied"},
	{config.CodeBlank, "the content is blank"},
	{config.CodeEncoding, "the content or the request isn't UTF-8"},
	{config.CodeTooLarge, "the content is larger than the setting max-config-size"},
	{config.CodeMaxSize, "the content is larger than a quota allows"},
	{config.CodeQuotaCluster, "the cluster has reached its quota"},
	{config.CodeQuotaNamespace, "the namespace has reached its quota"},
	{config.CodeQuotaGroup, "the group has reached its quota"},
	{mask.CodeHidden, "a placeholder for a hidden value can't be resolved"},
	{schema.CodeBroken, "the content violates a validation rule"},

	{format.CodeUnknownKey, "the content doesn't have the key"},
	{format.CodeAmbiguousKey, "the key occurs several times, or in another spelling"},
	{format.CodeAmbiguousDocument, "the key fits several documents of the content"},
	{format.CodeOtherType, "the new value has another type than the old one"},

	{ops.CodeApproval, "the namespace requires an approval"},
	{review.CodeState, "the state of the request for approval doesn't allow this"},
	{ops.CodeRollout, "the namespace requires a guarded rollout"},
	{ops.CodeOutdatedCanary, "the configuration was published after its canary"},

	{naming.CodeServiceAbsent, "the service doesn't exist"},
	{lock.CodeHeld, "another owner holds the lock"},
	{lock.CodeLost, "the caller no longer holds the lock"},
}

// CodeOf returns the code that the API sends for an error.
func CodeOf(err error) fault.Code {
	code := fault.CodeOf(err)
	if slices.ContainsFunc(Codes, func(c Code) bool { return c.Name == code }) {
		return code
	}
	return fault.Code(fault.KindOf(err).String())
}

// AdviceOf returns the commands that an error suggests.
func AdviceOf(err error) []advice.Command {
	if fault.KindOf(err) == fault.Unavailable {
		return advice.ForStatus(fault.TextOf(err))
	}
	return fault.AdviceOf(err)
}

// Answer returns the body of the response for an error.
func Answer(err error) apitypes.ErrorAnswer {
	body := apitypes.ErrorBody{Kind: fault.KindOf(err).String(), Message: fault.TextOf(err), Code: CodeOf(err), Advice: AdviceOf(err)}
	if body.Code == fault.CodeUnconfirmed {
		body.Result = "unknown"
	}
	return apitypes.ErrorAnswer{Error: body}
}
