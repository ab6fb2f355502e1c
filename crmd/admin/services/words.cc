#include "crmd/admin/services/words.h"

#include "crmd/admin/services/kind.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {

void Words::add(const Word& word, const std::string& value) {
  std::vector<std::string>& values = values_[word.option.name];
  if (word.form == Word::Form::kOne || word.form == Word::Form::kFlag) values.clear();
  if (word.form != Word::Form::kCommaList) return values.push_back(value);
  for (const std::string_view part : base::split(value, ", ")) values.emplace_back(part);
}

bool Words::remove(const Word& word, const std::string& value) {
  const auto found = values_.find(word.option.name);
  return found != values_.end() && std::erase(found->second, value) > 0;
}

std::vector<std::string> Words::values(const Word& word) const {
  const auto found = values_.find(word.option.name);
  return found == values_.end() ? std::vector<std::string>() : found->second;
}

std::string Words::value(const Word& word) const {
  return has(word) ? values(word).front() : "";
}

std::vector<Word> all_words() {
  std::vector<Word> words;
  for (const Kind* kind : all_kinds()) {
    const std::vector<Word> own = kind->words();
    words.insert(words.end(), own.begin(), own.end());
  }
  words.insert(words.end(), {kJob, kStateless, kPrefer, kWith, kApartFrom, kAfter});
  return words;
}

Words read_words(const cli::Call& call) {
  Words words;
  for (const Word& word : all_words()) {
    for (const std::string& value : call.values(word.option)) words.add(word, value);
  }
  return words;
}

}  // namespace systole::crmd::services
