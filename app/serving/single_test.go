package serving

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestSingleServerOnAHungDiskServesReadsButNoStrongOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		single := Single{Check: func(ctx context.Context) error {
			<-ctx.Done()
			return ctx.Err()
		}}
		start := time.Now()
		if isConfirmed := single.ConfirmRead(t.Context()); !isConfirmed || time.Since(start) != ReadPatience {
			t.Errorf("ConfirmRead = %t after %v, want true after %v", isConfirmed, time.Since(start), ReadPatience)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := single.Strong(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("Strong = %v, want the timeout of the check", err)
		}
	})
}
