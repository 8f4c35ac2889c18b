/*
 * Preloaded into the nft of kube-proxy's image: leaves out the notes in which nft stores the expression of a set's type. An older nft on the
 * host crashes on expressions that it does not know. The kernel ignores the notes, and nft then shows the type that the kernel has.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdint.h>

/* From libnftnl/set.h and libnftnl/udata.h. */
enum { SET_USERDATA = 13, KEY_TYPEOF = 3, DATA_TYPEOF = 4 };

int nftnl_set_set_data(void *set, uint16_t attribute, const void *data, uint32_t length) {
  int (*original)(void *, uint16_t, const void *, uint32_t) = dlsym(RTLD_NEXT, "nftnl_set_set_data");
  uint8_t kept[256];
  if (attribute != SET_USERDATA || length > sizeof kept) return original(set, attribute, data, length);
  /* Each note has a byte for its kind and one for the length of its value. */
  const uint8_t *notes = data;
  uint32_t used = 0;
  for (uint32_t start = 0, end; start + 2 <= length; start = end) {
    end = start + 2 + notes[start + 1];
    if (notes[start] == KEY_TYPEOF || notes[start] == DATA_TYPEOF) continue;
    for (uint32_t at = start; at < end && at < length; at++) kept[used++] = notes[at];
  }
  return original(set, attribute, kept, used);
}
