package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"
)

// mergedSchedule schedules one key, and has the SDK publish another key of the same file before the schedule is due.
func (k *checks) mergedSchedule() error {
	const id = "sale.yaml"
	if err := k.publish(id, "price: 10\nmode: a\n"); err != nil {
		return err
	}
	// nacos-sdk-go 2.3.2 can lose a listener that is added to a client during a round of listening.
	listener, err := connect(k.s, "")
	if err != nil {
		return err
	}
	defer listener.CloseClient()
	told, err := listen(listener, id)
	if err != nil {
		return err
	}
	if err := told.until("price: 10\nmode: a\n", patience); err != nil {
		return err
	}
	body := fmt.Sprintf(`{"changes": [{"group": %q, "dataId": %q, "content": "price: 5\nmode: a\n"}]}`, group, id)
	request, err := k.s.postRequest(fmt.Sprint("?direct=true&publishMs=", time.Now().Add(time.Hour).UnixMilli()), body)
	if err != nil {
		return err
	}
	if err := k.publish(id, "price: 10\nmode: c\n"); err != nil {
		return err
	}
	if _, err := k.s.postRequest(fmt.Sprintf("/%d?action=schedule&publishMs=%d", request, time.Now().UnixMilli()), ""); err != nil {
		return err
	}
	return told.until("price: 5\nmode: c\n", patience)
}

// postRequest opens a request or acts on one as the administrator, and returns its number.
func (s *server) postRequest(path, body string) (uint64, error) {
	req, err := http.NewRequest(http.MethodPost, s.url()+"/nacre/v1/requests"+path, strings.NewReader(body))
	if err != nil {
		return 0, err
	}
	req.SetBasicAuth(user, password)
	req.Header.Set("Content-Type", "application/json")
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return 0, fmt.Errorf("POST /requests%s answered %s, want 200", path, res.Status)
	}
	var answer struct{ ID uint64 }
	err = json.NewDecoder(res.Body).Decode(&answer)
	return answer.ID, err
}
