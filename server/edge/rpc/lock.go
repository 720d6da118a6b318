package rpc

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/lock"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
)

func registerLocks(s *Server) { s.handlers["LockOperationRequest"] = s.lockOperation }

// Values in lock requests of the Nacos SDK. lockDefaultLease replaces a negative lease.
const (
	lockType         = "NACOS_LOCK"
	lockAcquire      = "ACQUIRE"
	lockRelease      = "RELEASE"
	lockExpire       = "EXPIRE" // decoded, but rejected
	lockDefaultLease = 30 * time.Second
)

// lockRequest is a decoded LockOperationRequest.
type lockRequest struct {
	operation, key, kind         string
	hasKey, hasType, hasInstance bool
	leaseMs                      int64
	hasLease                     bool
}

func readLock(body []byte) (r lockRequest, err error) {
	err = fastjson.Fields(body, func(field string, v fastjson.Value) error {
		switch field {
		case "lockOperationEnum":
			if err := v.Text(&r.operation, nil); err != nil {
				return err
			}
			if r.operation != "" && r.operation != lockAcquire && r.operation != lockRelease && r.operation != lockExpire {
				return fastjson.ErrBody // Nacos fails to decode other values, too
			}
			return nil
		case "lockInstance":
			if r.hasInstance = !v.IsNull(); !r.hasInstance {
				return nil
			}
			return v.Fields(func(field string, v fastjson.Value) error {
				switch field {
				case "key":
					return v.Text(&r.key, &r.hasKey)
				case "lockType":
					return v.Text(&r.kind, &r.hasType)
				case "expiredTime":
					r.hasLease = !v.IsNull()
					return v.Int(&r.leaseMs)
				}
				return nil
			})
		}
		return nil
	})
	return r, err
}

// lease returns the requested lease. As in Nacos, a negative value means 30 s, and the maximum is half an
// hour.
func (r *lockRequest) lease() time.Duration {
	if r.leaseMs < 0 {
		return lockDefaultLease
	}
	// Nacos accepts a lease of 0, which expires immediately. 1 ms has the same effect.
	return time.Duration(min(max(r.leaseMs, 1), lock.MaxLease.Milliseconds())) * time.Millisecond
}

// lockResponse returns the success response. result tells whether the lock was acquired or released.
func lockResponse(result bool) reply {
	text := `{"resultCode":200,"errorCode":0,"result":false,"success":true}`
	if result {
		text = `{"resultCode":200,"errorCode":0,"result":true,"success":true}`
	}
	return reply{payload.Encode("LockOperationResponse", "", []byte(text))}
}

// lockFailure returns a failure response with errorCode 0, as Nacos does.
func (s *Server) lockFailure(message string) reply {
	body := failed(codeFail, 0, message)
	return s.fail(reply{payload.Encode("LockOperationResponse", "", append(body[:len(body)-1], `,"result":false}`...))})
}

// lockOperation handles LockOperationRequest on connections of any module. The protocol has no lock owners:
// any client may release a lock, and the lock outlives the connection that acquired it.
func (s *Server) lockOperation(ctx context.Context, c *Conn, m *payload.Message) reply {
	r, err := readLock(m.Body)
	switch {
	case err != nil:
		return s.fail(unparsable(err))
	case r.operation != lockAcquire && r.operation != lockRelease:
		return s.lockFailure("There is no Handler of such operations!")
	case !r.hasInstance:
		return s.fail(handlerFailure(codeFail, "lockInstance is required"))
	case r.operation == lockAcquire && !r.hasLease:
		return s.fail(handlerFailure(codeFail, "expiredTime is required"))
	case !r.hasKey || !r.hasType:
		return s.lockFailure("lockType or lockKey is null.")
	case r.kind != lockType:
		return s.lockFailure("lockType: " + r.kind + " is not exist.")
	}
	by, done := lock.Actor{User: operatorName(ctx, ""), IP: c.Client.IP}, false
	if r.operation == lockRelease {
		done, err = s.release(ctx, c, by, r.key)
	} else {
		_, err = s.cfg.Locks.Acquire(ctx, by, lock.Request{Key: r.key, Client: c.clientProgram(), Lease: r.lease()})
		done = err == nil
	}
	var f *fault.Error
	switch {
	case err == nil || fault.CodeOf(err) == lock.CodeHeld:
		return lockResponse(done)
	case fault.CodeOf(err) == auth.CodeMayNot:
		return s.authFailure("LockOperationRequest", err)
	case !errors.As(err, &f) || f.Kind == fault.Internal:
		s.cfg.Log.Error("gRPC request failed", "type", "LockOperationRequest", "error", err)
		return s.lockFailure("internal error")
	}
	return s.lockFailure(f.Text)
}

// release releases a lock, no matter which client acquired it. If authentication is on, the user must have
// acquired the lock or have write permission for it.
func (s *Server) release(ctx context.Context, c *Conn, by lock.Actor, key string) (bool, error) {
	if s.cfg.Users == nil {
		return s.cfg.Locks.Release(ctx, by, key, 0)
	}
	l, err := s.cfg.Locks.Latest(ctx, key, 0)
	if l == nil || l.Owner != "" || err != nil {
		return false, err
	}
	if err := c.access().AllowLock(key, l.User); err != nil {
		return false, s.cfg.Users.RecordRejection(ctx, auth.Attempt{Name: by.User, IP: c.link.ip, Request: "LockOperationRequest", Resource: auth.OfLock(key)}, err)
	}
	return s.cfg.Locks.Release(ctx, by, key, l.Token)
}

// clientProgram returns the name of the client's application, or of its SDK if the application has none.
func (c *Conn) clientProgram() string {
	name := c.Client.App
	if name == "" || name == "unknown" {
		name = c.Client.SDK
	}
	return strings.ToValidUTF8(name[:min(len(name), lock.MaxName)], "")
}
