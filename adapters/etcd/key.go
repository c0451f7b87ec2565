package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"reflect"
	"slices"

	"go.etcd.io/raft/v3"
)

// ignored names the struct fields that cannot affect a node's behaviour here.
var ignored = map[string]bool{
	"electionElapsed":           true, // the election timer never fires by itself
	"randomizedElectionTimeout": true,
	"Inflights":                 true, // the window of 256 appends never fills
	"logger":                    true,
	"traceLogger":               true,
	"callStats":                 true,
	"Mutex":                     true,
	"sizeCache":                 true,
}

// stateKey hashes everything that the node can reach, its disk included.
//
// The library does not expose its votes or its pending change of membership. Reflection reads them, and also any field
// that a later version or a candidate change adds, so the key stays complete.
func stateKey(n *raft.RawNode) string {
	sum := sha256.Sum256(appendValue(make([]byte, 0, 1024), reflect.ValueOf(n)))
	return base64.RawStdEncoding.EncodeToString(sum[:18])
}

func appendValue(out []byte, v reflect.Value) []byte {
	switch {
	case v.CanUint():
		return binary.AppendUvarint(out, v.Uint())
	case v.CanInt():
		return binary.AppendVarint(out, v.Int())
	}
	switch v.Kind() {
	case reflect.Bool:
		if v.Bool() {
			return append(out, 1)
		}
		return append(out, 0)
	case reflect.Pointer, reflect.Interface:
		// Protocol Buffers treat an absent number like a zero.
		if v.IsNil() || v.Elem().Kind() != reflect.Struct && v.Elem().IsZero() {
			return append(out, 0)
		}
		return appendValue(append(out, 1), v.Elem())
	case reflect.String, reflect.Slice, reflect.Array:
		out = binary.AppendUvarint(out, uint64(v.Len()))
		for i := range v.Len() {
			out = appendValue(out, v.Index(i))
		}
		return out
	case reflect.Map:
		items := make([][]byte, 0, v.Len())
		for item := v.MapRange(); item.Next(); {
			items = append(items, appendValue(appendValue(make([]byte, 0, 24), item.Key()), item.Value()))
		}
		slices.SortFunc(items, bytes.Compare)
		out = binary.AppendUvarint(out, uint64(len(items)))
		for _, item := range items {
			out = append(out, item...)
		}
		return out
	case reflect.Struct:
		for _, i := range relevantFields(v.Type()) {
			out = appendValue(out, v.Field(i))
		}
		return out
	case reflect.Func: // the step and tick functions follow from the role
		return out
	}
	panic("no state key for a value of type " + v.Type().String())
}

var fieldsByType = map[reflect.Type][]int{}

func relevantFields(t reflect.Type) []int {
	indices, known := fieldsByType[t]
	if !known {
		for i := range t.NumField() {
			// The generated types keep a pointer to their own description in a field with this tag.
			if field := t.Field(i); !ignored[field.Name] && field.Tag.Get("protogen") == "" {
				indices = append(indices, i)
			}
		}
		fieldsByType[t] = indices
	}
	return indices
}
