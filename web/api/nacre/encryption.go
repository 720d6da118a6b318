package nacre

import (
	"net/http"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/web/api/openapi"
)

type encryptionIn struct{}

func (a *api) encryption(c *fiber.Ctx, _ *encryptionIn) (*secret.Status, error) {
	s, err := a.Ops.Backups.KeyStatus(a.Caller(c))
	return &s, err
}

type rotateIn struct{ operatorIn }

func (a *api) rotateMasterKey(c *fiber.Ctx, in *rotateIn) (*secret.Status, error) {
	s, err := a.Ops.Backups.RotateKey(c.UserContext(), a.CallerAs(c, in.Operator))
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
