// conda-forge's RocksDB calls two functions that came with Snappy 1.2.1, and librocksdb-sys compiles Snappy 1.2.0. They
// are weak, so that a newer Snappy replaces them.
namespace snappy {
using size_t = decltype(sizeof 0);
class Source;
class Sink;
struct CompressionOptions {
  int level = 1;
};

size_t Compress(Source*, Sink*, CompressionOptions);
void RawCompress(const char*, size_t, char*, size_t*, CompressionOptions);

[[gnu::weak]] size_t Compress(Source* from, Sink* to) { return Compress(from, to, CompressionOptions()); }

[[gnu::weak]] void RawCompress(const char* from, size_t length, char* to, size_t* written) {
  RawCompress(from, length, to, written, CompressionOptions());
}
}  // namespace snappy
