package protocols

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// Followers apply a change a few milliseconds after the leader. The test is not parallel, because the load tests of this
// package can starve the nodes until they stop waiting for each other.
func TestClientThatChangesNodesKeepsItsNewerContent(t *testing.T) {
	cluster := servertest.Cluster(t, 3)
	leader := cluster.Leader()
	follower := cluster.Nodes[(leader+1)%3]
	writer := dial(t, cluster.Nodes[leader].GRPC, rpctest.Options{})
	reader := dial(t, follower.GRPC, rpctest.Options{})
	md5 := config.MD5([]byte("new"))
	publish := func(dataID string) {
		if m := call(t, writer, "ConfigPublishRequest", fields{"dataId": dataID, "group": "g", "content": "new"}); m.Int("resultCode") != 200 {
			t.Fatal(m)
		}
	}
	for i := range 10 {
		dataID := fmt.Sprint("grpc-", i)
		publish(dataID)
		m := call(t, reader, "ConfigBatchListenRequest", fields{"configListenContexts": []fields{{"dataId": dataID, "group": "g", "md5": md5}}})
		if changed, _ := m.Field("changedConfigs").([]any); len(changed) > 0 || m.Int("resultCode") != 200 {
			t.Errorf("a listener got %v", m)
		}

		dataID = fmt.Sprint("poll-", i)
		publish(dataID)
		res, err := http.PostForm(follower.URL+"/nacos/v1/cs/configs/listener", url.Values{"Listening-Configs": {dataID + "\x02g\x02" + md5 + "\x01"}})
		if err != nil {
			t.Fatal(err)
		}
		_, _ = io.Copy(io.Discard, res.Body)
		res.Body.Close()
		if changed := res.Header.Get("Probe-Modify-Response-New"); changed != "" || res.StatusCode != http.StatusOK {
			t.Errorf("a poll got %s, changed: %q", res.Status, changed)
		}
	}
}
