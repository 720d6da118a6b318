package journal

import "context"

// Actor is the author of a change. History and the audit log record it, so every function that changes
// something takes an Actor.
type Actor struct{ User, IP string }

// AuditRecord is the audit log's record of a command or a part of it: who did what to which object. It never
// contains contents, passwords or tokens. Each domain provides the records for its commands.
type AuditRecord struct {
	// Action is a fixed name, such as config.publish.
	Action string
	// User and IP identify who did it.
	User, IP string
	// Token is the name of the API token that was used. The audit log reads it from the command's context, so
	// domains leave it empty.
	Token string
	// Namespace, Group and Name identify the object, for example a configuration, service, user or role.
	// Fields that don't apply are empty.
	Namespace, Group, Name string
	// Part is the affected part of the object, if it was not the whole: a canary, an instance, a permission.
	Part string
	// Revision is the revision of the change, or 0 if there is none.
	Revision uint64
	// Err is the reason if this part of the command was rejected while other parts succeeded. It is nil on
	// success.
	Err error
}

// The sources of changes: APIs and other entry points.
const (
	ByV1      = "v1"
	ByV2      = "v2"
	ByV3      = "v3"
	ByOwnAPI  = "nacre"
	ByGRPC    = "grpc"
	ByConsole = "console"
	// ByCommand marks changes that a CLI command made directly, without a server.
	ByCommand = "command"
)

// tokenKey is the context key for the API token of a request.
type tokenKey struct{}

// WithToken returns a context for a request that was sent with an API token. The audit log and the history record the
// token's name.
func WithToken(ctx context.Context, name string) context.Context {
	return context.WithValue(ctx, tokenKey{}, name)
}

// TokenOf returns the name of the request's API token from ctx, or "" if there is none.
func TokenOf(ctx context.Context) string {
	name, _ := ctx.Value(tokenKey{}).(string)
	return name
}

// sourceKey is the context key for the API through which a request arrived.
type sourceKey struct{}

// WithSource returns a context for requests that arrive through an API, such as ByConsole. One context can be
// shared by many requests.
func WithSource(ctx context.Context, by string) context.Context {
	return context.WithValue(ctx, sourceKey{}, by)
}

// SourceOf returns the API through which the request of ctx arrived, or "" if unknown.
func SourceOf(ctx context.Context) string {
	by, _ := ctx.Value(sourceKey{}).(string)
	return by
}
