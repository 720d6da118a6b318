package nacre

import (
	"context"
	"net/http"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/api/openapi"
)

// Encryption gives access to the keys that encrypt stored contents.
type Encryption interface {
	// Status returns the state of the encryption. It doesn't block.
	Status() secret.Status
	// Rotate reads the master key again on all nodes and retires the former one. It returns a Conflict fault if
	// no master key or a retired one is configured, and an Unavailable fault if a node doesn't have the new key.
	Rotate(ctx context.Context, by config.Actor) (secret.Status, error)
}

type encryptionIn struct{}

func (a *api) encryption(_ *fiber.Ctx, _ *encryptionIn) (*secret.Status, error) {
	s := a.Encryption.Status()
	return &s, nil
}

type rotateIn struct{ operatorIn }

func (a *api) rotateMasterKey(c *fiber.Ctx, in *rotateIn) (*secret.Status, error) {
	s, err := a.Encryption.Rotate(c.UserContext(), a.actor(c, in.Operator))
	return &s, err
}

func encryptionOperations(a *api) []endpoint {
	example := secret.Status{Enabled: true, MasterKey: "5f2a90c1", Encrypted: 120, Total: 120, History: true}
	return []endpoint{
		jsonEndpoint(openapi.Operation{
			ID: "getEncryption", Method: http.MethodGet, Path: "/secrets/keys", Summary: "Get the state of the encryption of stored contents.",
			Example: example,
		}, a.encryption),
		jsonEndpoint(openapi.Operation{
			ID: "rotateMasterKey", Method: http.MethodPost, Path: "/secrets/keys/rotate", Summary: "Read the master key again on all nodes and use it from now on.",
			Text:   "The former key opens nothing that is written afterwards. Stored contents are not encrypted again, so this takes only a moment. Fails without changes if a node doesn't have the new key.",
			Faults: []int{http.StatusConflict, http.StatusServiceUnavailable}, Example: example,
		}, a.rotateMasterKey),
	}
}
